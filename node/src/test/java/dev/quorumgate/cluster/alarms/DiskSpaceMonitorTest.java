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

    private final AlarmRegistry registry = new AlarmRegistry(Clock.systemUTC(), () -> {});
    private final List<String> actions = new ArrayList<>();
    private long free = 10 * RESERVE;
    private boolean acceptsPushes = true;

    private final DiskSpaceMonitor monitor = new DiskSpaceMonitor(
            () -> new DiskSpaceMonitor.DirectorySpace(
                    Path.of("/data"), new NodeReport.Disk(free, 20 * RESERVE, RESERVE)),
            "n1",
            registry,
            new DiskSpaceMonitor.NodeControl() {
                @Override
                public void terminate(String reason) {
                    actions.add("ends: " + reason);
                }

                @Override
                public void compactLog() {
                    actions.add("shortens the log");
                }

                @Override
                public boolean acceptsPushes() {
                    return acceptsPushes;
                }

                @Override
                public void stop(String reason) {
                    actions.add("stops: " + reason);
                }
            });

    @Test
    void truncatesLogBeforeSpaceRunsOut() {
        checkWithFreeSpace(2 * RESERVE, 1);
        checkWithFreeSpace(2 * RESERVE - 1, 1);
        assertThat(actions).isEmpty();

        checkWithFreeSpace(2 * RESERVE - 1, 3);
        checkWithFreeSpace(2 * RESERVE, 3);
        checkWithFreeSpace(2 * RESERVE - 1, 3);

        assertThat(actions).containsExactly("shortens the log");
        assertThat(registry.activeAlarms()).isEmpty();

        checkWithFreeSpace(2 * RESERVE - 1, 114);
        assertThat(actions).hasSize(1);
        checkWithFreeSpace(2 * RESERVE - 1, 1);
        assertThat(actions).hasSize(2);

        checkWithFreeSpace(3 * RESERVE, 1);
        checkWithFreeSpace(2 * RESERVE - 1, 2);

        assertThat(actions).hasSize(3);
    }

    /** Amazon EFS reports about 8 EiB. */
    @Test
    void elasticFileSystemIsNeverFull() {
        for (long bytes : List.of(Long.MAX_VALUE, Long.MAX_VALUE - (1L << 40), Long.MAX_VALUE / 3)) {
            checkWithFreeSpace(bytes, 20);
        }

        assertThat(actions).isEmpty();
        assertThat(registry.activeAlarms()).isEmpty();
    }

    @Test
    void raisesAlarmBelowReserveUntilSpaceStaysFree() {
        checkWithFreeSpace(RESERVE, 1);
        assertThat(registry.activeAlarms()).isEmpty();

        checkWithFreeSpace(RESERVE - 1, 1);
        checkWithFreeSpace(12L << 20, 1);
        assertThat(registry.activeAlarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.NOSPACE);
            assertThat(alarm.member()).isEqualTo("n1");
            assertThat(alarm.detail()).startsWith("12 MiB are free on the disk of '/data', 64 MiB must stay free");
        });

        checkWithFreeSpace(RESERVE * 3 / 2 - 1, 9);
        checkWithFreeSpace(RESERVE * 3 / 2, 3);
        assertThat(registry.activeAlarms()).hasSize(1);

        checkWithFreeSpace(RESERVE * 3 / 2, 1);
        assertThat(registry.activeAlarms()).isEmpty();
    }

    @Test
    void stopsNodeOnceWhenSpaceStaysBelowQuarterOfReserve() {
        checkWithFreeSpace(RESERVE / 4, 20);
        checkWithFreeSpace(RESERVE / 4 - 1, 15);
        checkWithFreeSpace(RESERVE / 4, 1);
        checkWithFreeSpace(RESERVE / 4 - 1, 15);
        assertThat(actions).isEmpty();

        checkWithFreeSpace(RESERVE / 4 - 1, 40);

        assertThat(actions)
                .singleElement()
                .asString()
                .startsWith("stops: 15 MiB are free on the disk of '/data'")
                .endsWith("free some space, use a larger disk, or set a smaller --storage.reserve, then start this"
                        + " node again");
    }

    @Test
    void keepsNodeRunningOnFullDiskWhilePushesAreRejected() {
        acceptsPushes = false;
        checkWithFreeSpace(0, 50);

        assertThat(actions).isEmpty();
        assertThat(registry.isRaised(Alarm.Kind.NOSPACE, "n1")).isTrue();
    }

    @Test
    void startupFailsWithoutDiskSpace(@TempDir Path storage) throws IOException {
        DiskSpaceMonitor.requireFreeSpace(storage, 1);

        assertThatThrownBy(() -> DiskSpaceMonitor.requireFreeSpace(storage, 1L << 60))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(storage.toString())
                .hasMessageEndingWith("then start this node again");
    }

    @Test
    void checksLessOftenOnlyWithAmpleSpaceAndNoAlarm() {
        checkWithFreeSpace(100L << 30, 1);
        assertThat(monitor.periodMillis()).isEqualTo(1000);

        checkWithFreeSpace(4L << 30, 1);
        assertThat(monitor.periodMillis()).isEqualTo(250);

        checkWithFreeSpace(RESERVE - 1, 1);
        checkWithFreeSpace(100L << 30, 1);
        assertThat(monitor.periodMillis()).as("until the alarm is cleared").isEqualTo(250);
    }

    private void checkWithFreeSpace(long freeBytes, int times) {
        free = freeBytes;
        for (int i = 0; i < times; i++) {
            monitor.check();
        }
    }
}
