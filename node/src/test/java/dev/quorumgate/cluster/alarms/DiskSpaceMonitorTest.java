package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks, with simulated free disk space, that the monitor acts once at each threshold and does not clear its alarm
 * early.
 */
class DiskSpaceMonitorTest {
    private static final long RESERVE = 64L << 20;

    private final AlarmRegistry board = new AlarmRegistry(Clock.systemUTC(), () -> {});
    private final List<String> acts = new ArrayList<>();
    private long free = 10 * RESERVE;
    private boolean takesPushes = true;

    private final DiskSpaceMonitor watch = new DiskSpaceMonitor(
            () -> new DiskSpaceMonitor.Room(Path.of("/data"), new NodeReport.Disk(free, 20 * RESERVE, RESERVE)),
            "n1",
            board,
            new DiskSpaceMonitor.Owner() {
                @Override
                public void end(String reason) {
                    acts.add("ends: " + reason);
                }

                @Override
                public void shortenLog() {
                    acts.add("shortens the log");
                }

                @Override
                public boolean takesPushes() {
                    return takesPushes;
                }

                @Override
                public void stop(String reason) {
                    acts.add("stops: " + reason);
                }
            });

    @Test
    void truncatesTheLogBeforeSpaceRunsOut() {
        check(2 * RESERVE, 1);
        check(2 * RESERVE - 1, 1);
        assertThat(acts).isEmpty();

        check(2 * RESERVE - 1, 3);
        check(2 * RESERVE, 3);
        check(2 * RESERVE - 1, 3);

        assertThat(acts).containsExactly("shortens the log");
        assertThat(board.all()).isEmpty();

        check(2 * RESERVE - 1, 114);
        assertThat(acts).hasSize(1);
        check(2 * RESERVE - 1, 1);
        assertThat(acts).hasSize(2);

        check(3 * RESERVE, 1);
        check(2 * RESERVE - 1, 2);

        assertThat(acts).hasSize(3);
    }

    @Test
    void raisesTheAlarmBelowTheReserveAndClearsItWhenSpaceStaysFree() {
        check(RESERVE, 1);
        assertThat(board.all()).isEmpty();

        check(RESERVE - 1, 1);
        check(12L << 20, 1);
        assertThat(board.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.NOSPACE);
            assertThat(alarm.member()).isEqualTo("n1");
            assertThat(alarm.detail()).startsWith("12 MiB are free on the disk of '/data', 64 MiB must stay free");
        });

        check(RESERVE * 3 / 2 - 1, 9);
        check(RESERVE * 3 / 2, 3);
        assertThat(board.all()).hasSize(1);

        check(RESERVE * 3 / 2, 1);
        assertThat(board.all()).isEmpty();
    }

    @Test
    void stopsTheNodeOnceWhenSpaceStaysAtTheMinimum() {
        check(RESERVE / 4, 20);
        check(RESERVE / 4 - 1, 15);
        check(RESERVE / 4, 1);
        check(RESERVE / 4 - 1, 15);
        assertThat(acts).isEmpty();

        check(RESERVE / 4 - 1, 40);

        assertThat(acts)
                .singleElement()
                .asString()
                .startsWith("stops: 15 MiB are free on the disk of '/data'")
                .endsWith("free some space, use a larger disk, or set a smaller --storage.reserve, then start this"
                        + " node again");
    }

    @Test
    void keepsTheNodeRunningWhilePushesAreRefusedAnyway() {
        takesPushes = false;
        check(0, 50);

        assertThat(acts).isEmpty();
        assertThat(board.has(Alarm.Kind.NOSPACE, "n1")).isTrue();
    }

    @Test
    void refusesToStartWithoutDiskSpace(@TempDir Path storage) throws IOException {
        DiskSpaceMonitor.requireRoom(storage, 1);

        assertThatThrownBy(() -> DiskSpaceMonitor.requireRoom(storage, 1L << 60))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(storage.toString())
                .hasMessageEndingWith("then start this node again");
    }

    @Test
    void checksLessOftenOnlyWhileThereIsPlentyOfSpace() {
        check(100L << 30, 1);
        assertThat(watch.periodMillis()).isEqualTo(1000);

        check(4L << 30, 1);
        assertThat(watch.periodMillis()).isEqualTo(250);

        check(RESERVE - 1, 1);
        check(100L << 30, 1);
        assertThat(watch.periodMillis()).as("until the alarm is cleared").isEqualTo(250);
    }

    private void check(long freeBytes, int times) {
        free = freeBytes;
        for (int i = 0; i < times; i++) {
            watch.check();
        }
    }
}
