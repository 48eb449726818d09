package dev.quorumgate.app.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.gateway.telemetry.LastBackup;
import dev.quorumgate.storage.backup.BackupDirectory;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: backups are taken on time, and good backups are never rotated out early.
 *
 * <p>Method: use a real directory, and clocks that the test controls.
 */
class ScheduledBackupsTest {
    @TempDir
    Path temp;

    private Instant now = Instant.parse("2026-11-21T10:00:00Z");
    private long nanoTime;
    private long groups = 1;
    private BackupSource source = this::write;

    @BeforeEach
    void createDirectory() throws IOException {
        Files.createDirectory(temp.resolve("backups"));
    }

    @Test
    void restartsNeitherAddNorPostponeABackup() throws Exception {
        for (int i = 0; i < 13; i++) {
            started().check(directory("a"));
            pass(10);
        }

        assertThat(directory("a").list())
                .extracting(entry -> entry.taken().toString())
                .containsExactly("2026-11-21T12:00:00Z", "2026-11-21T11:00:00Z");
        assertThat(Files.getPosixFilePermissions(directory("a").list().get(0).file()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(temp.resolve("last-backup")).hasContent("2026-11-21T12:00:00Z");
    }

    @Test
    void deletesNoFileOfAnotherDataDirectoryOrOfAnOperator() throws Exception {
        runHours(2, "a");
        Path own = Files.writeString(temp.resolve("backups/monday.qgb"), "mine");

        runHours(5, "b");

        assertThat(numbers("a")).containsExactly(2L, 1L);
        assertThat(numbers("b")).containsExactly(5L, 4L);
        assertThat(own).exists();
    }

    @Test
    void emptyBackupsDisplaceNoneAndPostponeNone() throws Exception {
        runHours(2, "a");
        groups = 0;
        runHours(5, "a");
        assertThat(numbers("a")).containsExactly(7L, 2L, 1L);

        groups = 1;
        started().check(directory("a"));
        assertThat(numbers("a")).containsExactly(8L, 2L);
    }

    @Test
    void continuesAfterTheClockWasSetBack() throws Exception {
        runHours(2, "a");
        now = now.minus(Duration.ofDays(400));

        runHours(2, "a");

        assertThat(numbers("a")).containsExactly(4L, 3L);
    }

    @Test
    void aFlappingClockDisplacesNothing() throws Exception {
        ScheduledBackups backups = started();
        for (int i = 0; i < 10; i++) {
            now = now.plus(Duration.ofDays(i % 2 == 0 ? 1 : -1));
            backups.check(directory("a"));
        }

        assertThat(numbers("a")).containsExactly(1L);
    }

    @Test
    void aDamagedBackupIsDiscardedAndTriedAgain() throws Exception {
        runHours(2, "a");
        source = (out, stale) -> {
            write(out, stale);
            out.write(0);
            return groups;
        };
        ScheduledBackups backups = runHours(3, "a");
        assertThat(backups.status().problem().orElseThrow()).contains("damaged");
        assertThat(numbers("a")).containsExactly(2L, 1L);
        assertThat(directory("a").partial()).doesNotExist();

        source = this::write;
        Files.writeString(directory("a").partial(), "left by a crash");
        pass(1);
        backups.check(directory("a"));
        assertThat(backups.status().problem()).isEmpty();
        assertThat(numbers("a")).containsExactly(3L, 2L);
    }

    @Test
    void keepingFewerBackupsMakesRoomOnAFullDisk() throws Exception {
        runHours(2, "a");
        source = (out, stale) -> {
            if (directory("a").list().size() > 1) {
                throw new IOException("No space left on device");
            }
            return write(out, stale);
        };
        assertThat(runHours(1, "a").status().problem()).isPresent();

        started("--storage.reserve=16MiB", 1).check(directory("a"));

        assertThat(numbers("a")).containsExactly(3L);
    }

    @Test
    void leavesTheReserveOfTheDataDisk() throws Exception {
        ScheduledBackups backups = started("--storage.reserve=1000000GiB");

        backups.check(directory("a"));

        assertThat(backups.status().problem().orElseThrow()).contains("twice --storage.reserve");
        assertThat(temp.resolve("backups")).isEmptyDirectory();
        assertThat(temp.resolve("last-backup")).doesNotExist();
    }

    @Test
    void reportsAnAttemptThatHangsAndAMissingMajority() throws Exception {
        ScheduledBackups backups = started();
        source = (out, stale) -> {
            pass(11);
            assertThat(backups.status().problem().orElse("")).contains("may be unresponsive");
            throw new NoQuorumException("no leader", 3, List.of());
        };

        backups.check(directory("a"));

        assertThat(backups.status().problem().orElseThrow()).contains("no quorum");
    }

    private ScheduledBackups runHours(int hours, String dataDirectory) throws Exception {
        ScheduledBackups backups = started();
        for (int i = 0; i < hours; i++) {
            pass(60);
            backups.check(directory(dataDirectory));
        }
        return backups;
    }

    private ScheduledBackups started() throws Exception {
        return started("--storage.reserve=16MiB");
    }

    private ScheduledBackups started(String reserve) throws Exception {
        return started(reserve, 2);
    }

    private ScheduledBackups started(String reserve, int keep) throws Exception {
        NodeConfig config = NodeConfigReader.read(
                List.of(
                        "--storage.path=" + temp,
                        "--backup.path=" + temp.resolve("backups"),
                        "--backup.interval=1h",
                        "--backup.keep=" + keep,
                        reserve),
                Map.of());
        return new ScheduledBackups(
                config,
                (out, stale) -> source.writeTo(out, stale),
                () -> groups > 0,
                new LastBackup(temp, Clock.systemUTC()),
                () -> now,
                () -> nanoTime);
    }

    private long write(OutputStream out, boolean allowStale) throws IOException {
        assertThat(allowStale).isFalse();
        new BackupWriter(
                        out,
                        new BackupManifest(
                                "c",
                                "n1",
                                new BackupManifest.Position(1, 1, 1, 1, 1),
                                groups,
                                0,
                                now,
                                "test",
                                1,
                                List.of()))
                .finish();
        return groups;
    }

    private BackupDirectory directory(String dataDirectory) {
        return new BackupDirectory(temp.resolve("backups"), "n1", dataDirectory);
    }

    private List<Long> numbers(String dataDirectory) throws IOException {
        return directory(dataDirectory).list().stream()
                .map(BackupDirectory.Entry::number)
                .toList();
    }

    private void pass(int minutes) {
        now = now.plus(Duration.ofMinutes(minutes));
        nanoTime += Duration.ofMinutes(minutes).toNanos();
    }
}
