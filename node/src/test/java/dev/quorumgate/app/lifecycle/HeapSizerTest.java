package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.app.lifecycle.HeapSizer.Setting;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Goal: a heap grows under a lasting load and shrinks after it, and a quiet node hardly collects. */
class HeapSizerTest {
    private static final long QUIET = 5;
    private static final long BUSY = 200;

    private final HeapSizer sizer = new HeapSizer(24 << 20);

    @Test
    void onlyALastingLoadGetsRoom() {
        assertThat(checks(4, BUSY, 40, 60))
                .containsExactly(Setting.KEEP, Setting.KEEP, Setting.KEEP, new Setting(80, 85, 0));
        assertThat(checks(1, BUSY, 2000, 2400)).containsExactly(new Setting(10, 70, 0));
    }

    @Test
    void aLargeHeapIsTrimmedAsLongAsItShrinks() {
        assertThat(checks(4, QUIET, 30, 300)).containsExactly(Setting.TRIM, Setting.TRIM, Setting.TRIM, Setting.KEEP);
        assertThat(checks(1, QUIET, 30, 200)).containsExactly(Setting.TRIM);
        assertThat(checks(100, QUIET, 30, 50)).containsOnly(Setting.KEEP);
    }

    @Test
    void aHeapThatSeemsFullIsMarkedNowAndThen() {
        assertThat(checks(2 * HeapSizer.CHECKS_PER_SURVEY, QUIET, 900, 1000))
                .filteredOn(Setting.TRIM::equals)
                .hasSize(2);
    }

    @Test
    void trimmingResumesWhenGroupsAreGone() {
        assertThat(checks(4, QUIET, 600, 1000)).endsWith(Setting.KEEP);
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
        assertThat(new HeapSizer(512 << 20).check(0, 30 << 20, 512 << 20)).isEqualTo(Setting.KEEP);
    }

    private List<Setting> checks(int count, long allocatedMib, long keptMib, long committedMib) {
        return Stream.generate(() -> sizer.check(allocatedMib << 20, keptMib << 20, committedMib << 20))
                .limit(count)
                .toList();
    }
}
