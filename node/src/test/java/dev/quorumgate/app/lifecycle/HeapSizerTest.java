package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.app.lifecycle.HeapSizer.GcOptions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: the heap grows immediately during a load burst and shrinks afterwards, and an idle node rarely collects
 * garbage.
 */
class HeapSizerTest {
    private static final long QUIET = 4;
    private static final long BUSY = 25;
    private static final GcOptions HEADROOM = new GcOptions(80, 85, 0);

    private final HeapSizer sizer = new HeapSizer(24 << 20);

    @BeforeEach
    void becomeIdle() {
        runChecks(HeapSizer.HOLD_CHECKS_MAX + HeapSizer.TRIM_DURATION_CHECKS, QUIET, 20, 24);
    }

    @Test
    void grantsHeadroomAtStartup() {
        assertThat(new HeapSizer(24 << 20).chooseOptions(0, 40 << 20, 60 << 20)).isEqualTo(HEADROOM);
    }

    @Test
    void grantsNoHeadroomForLightLoadWithScrapes() {
        for (int scrape = 0; scrape < 20; scrape++) {
            assertThat(runChecks(1, 200, 40, 50)).containsOnly(GcOptions.KEEP);
            assertThat(runChecks(9, 2, 40, 50)).containsOnly(GcOptions.KEEP);
        }
    }

    @Test
    void releasesHeadroomSoonAfterSustainedLoad() {
        runChecks(10_000, BUSY, 40, 200);

        assertThat(runChecks(HeapSizer.HOLD_CHECKS_MAX - 1, QUIET, 40, 200)).containsOnly(HEADROOM);
        assertThat(runChecks(1, QUIET, 40, 200)).containsExactly(GcOptions.TRIM);
    }

    @Test
    void grantsHeadroomWithinOneSecondOfBurst() {
        assertThat(runChecks(2, BUSY, 40, 60)).containsExactly(GcOptions.KEEP, HEADROOM);
        assertThat(runChecks(1, BUSY, 2000, 2400)).containsExactly(new GcOptions(10, 70, 0));
    }

    @Test
    void keepsTrimmingWhileLargeHeapShrinks() {
        assertThat(runChecks(HeapSizer.ATTEMPTS_MAX, QUIET, 30, 300)).containsOnly(GcOptions.TRIM);
        assertThat(runChecks(1, QUIET, 30, 300)).containsExactly(GcOptions.KEEP);
        assertThat(runChecks(1, QUIET, 30, 200)).containsExactly(GcOptions.TRIM);
        assertThat(runChecks(100, QUIET, 30, 50)).containsOnly(GcOptions.KEEP);
    }

    @Test
    void periodicallyCollectsHeapThatAppearsFull() {
        assertThat(runChecks(2 * HeapSizer.TRIM_PERIOD_CHECKS, QUIET, 900, 1000))
                .filteredOn(GcOptions.TRIM::equals)
                .hasSize(2 * HeapSizer.TRIM_DURATION_CHECKS);
    }

    @Test
    void resumesTrimmingWhenLiveDataShrinks() {
        assertThat(runChecks(HeapSizer.ATTEMPTS_MAX + 1, QUIET, 600, 1000)).endsWith(GcOptions.KEEP);
        assertThat(runChecks(1, QUIET, 100, 1000)).containsExactly(GcOptions.TRIM);
    }

    @Test
    void countsAllocatedBytes() {
        sizer.newlyAllocatedBytes();

        assertThat(new byte[8 << 20]).isNotEmpty();

        assertThat(sizer.newlyAllocatedBytes()).isGreaterThanOrEqualTo(8 << 20);
    }

    @Test
    void doesNotTrimBelowConfiguredHeapSize() {
        HeapSizer configuredSizer = new HeapSizer(512 << 20);

        assertThat(Stream.generate(() -> configuredSizer.chooseOptions(0, 30 << 20, 512 << 20))
                        .limit(500))
                .doesNotContain(GcOptions.TRIM);
    }

    private List<GcOptions> runChecks(int count, long allocatedMib, long retainedMib, long committedMib) {
        return Stream.generate(() -> sizer.chooseOptions(allocatedMib << 20, retainedMib << 20, committedMib << 20))
                .limit(count)
                .toList();
    }
}
