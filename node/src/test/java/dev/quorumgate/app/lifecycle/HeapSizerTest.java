package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.app.lifecycle.HeapSizer.Setting;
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
    private static final Setting ROOM = new Setting(80, 85, 0);

    private final HeapSizer sizer = new HeapSizer(24 << 20);

    @BeforeEach
    void becomeIdle() {
        checks(HeapSizer.HOLD_CHECKS_MAX + HeapSizer.SURVEY_CHECKS, QUIET, 20, 24);
    }

    @Test
    void aStartingNodeHasRoom() {
        assertThat(new HeapSizer(24 << 20).check(0, 40 << 20, 60 << 20)).isEqualTo(ROOM);
    }

    @Test
    void aLightLoadWithScrapesGetsNoRoom() {
        for (int scrape = 0; scrape < 20; scrape++) {
            assertThat(checks(1, 200, 40, 50)).containsOnly(Setting.KEEP);
            assertThat(checks(9, 2, 40, 50)).containsOnly(Setting.KEEP);
        }
    }

    @Test
    void theRoomIsReturnedSoonAfterAnyLoad() {
        checks(10_000, BUSY, 40, 200);

        assertThat(checks(HeapSizer.HOLD_CHECKS_MAX - 1, QUIET, 40, 200)).containsOnly(ROOM);
        assertThat(checks(1, QUIET, 40, 200)).containsExactly(Setting.TRIM);
    }

    @Test
    void aBurstGetsRoomWithinASecond() {
        assertThat(checks(2, BUSY, 40, 60)).containsExactly(Setting.KEEP, ROOM);
        assertThat(checks(1, BUSY, 2000, 2400)).containsExactly(new Setting(10, 70, 0));
    }

    @Test
    void aLargeHeapIsTrimmedAsLongAsItShrinks() {
        assertThat(checks(HeapSizer.ATTEMPTS_MAX, QUIET, 30, 300)).containsOnly(Setting.TRIM);
        assertThat(checks(1, QUIET, 30, 300)).containsExactly(Setting.KEEP);
        assertThat(checks(1, QUIET, 30, 200)).containsExactly(Setting.TRIM);
        assertThat(checks(100, QUIET, 30, 50)).containsOnly(Setting.KEEP);
    }

    @Test
    void aHeapThatSeemsFullIsMarkedNowAndThen() {
        assertThat(checks(2 * HeapSizer.CHECKS_PER_SURVEY, QUIET, 900, 1000))
                .filteredOn(Setting.TRIM::equals)
                .hasSize(2 * HeapSizer.SURVEY_CHECKS);
    }

    @Test
    void trimmingResumesWhenGroupsAreGone() {
        assertThat(checks(HeapSizer.ATTEMPTS_MAX + 1, QUIET, 600, 1000)).endsWith(Setting.KEEP);
        assertThat(checks(1, QUIET, 100, 1000)).containsExactly(Setting.TRIM);
    }

    @Test
    void allocationsAreCounted() {
        sizer.newlyAllocatedBytes();

        assertThat(new byte[8 << 20]).isNotEmpty();

        assertThat(sizer.newlyAllocatedBytes()).isGreaterThanOrEqualTo(8 << 20);
    }

    @Test
    void theSizeThatTheOperatorChoseIsKept() {
        HeapSizer chosen = new HeapSizer(512 << 20);

        assertThat(Stream.generate(() -> chosen.check(0, 30 << 20, 512 << 20)).limit(500))
                .doesNotContain(Setting.TRIM);
    }

    private List<Setting> checks(int count, long allocatedMib, long keptMib, long committedMib) {
        return Stream.generate(() -> sizer.check(allocatedMib << 20, keptMib << 20, committedMib << 20))
                .limit(count)
                .toList();
    }
}
