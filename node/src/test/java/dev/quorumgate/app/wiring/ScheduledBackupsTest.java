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
    private BackupSource source = this::writeBackup;

    @BeforeEach
    void createDirectory() throws IOException {
        Files.createDirectory(temp.resolve("backups"));
    }

    @Test
    void restartsNeitherAddNorPostponeBackups() throws Exception {
        for (int i = 0; i < 13; i++) {
            newScheduler().backUpIfDue(backupDirectory("a"));
            advanceMinutes(10);
        }

        assertThat(backupDirectory("a").list())
                .extracting(entry -> entry.takenAt().toString())
                .containsExactly("2026-11-21T12:00:00Z", "2026-11-21T11:00:00Z");
        assertThat(Files.getPosixFilePermissions(
                        backupDirectory("a").list().get(0).file()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(temp.resolve("last-backup")).hasContent("2026-11-21T12:00:00Z");
    }

    @Test
    void keepsManualBackupsAndBackupsOfOtherDataDirectories() throws Exception {
        runForHours(2, "a");
        Path manualBackup = Files.writeString(temp.resolve("backups/monday.qgb"), "mine");

        runForHours(5, "b");

        assertThat(serialNumbers("a")).containsExactly(2L, 1L);
        assertThat(serialNumbers("b")).containsExactly(5L, 4L);
        assertThat(manualBackup).exists();
    }

    @Test
    void emptyBackupsNeitherEvictNorPostponeNonEmptyBackups() throws Exception {
        runForHours(2, "a");
        groups = 0;
        runForHours(5, "a");
        assertThat(serialNumbers("a")).containsExactly(7L, 2L, 1L);

        groups = 1;
        newScheduler().backUpIfDue(backupDirectory("a"));
        assertThat(serialNumbers("a")).containsExactly(8L, 2L);
    }

    @Test
    void continuesAfterClockIsSetBack() throws Exception {
        runForHours(2, "a");
        now = now.minus(Duration.ofDays(400));

        runForHours(2, "a");

        assertThat(serialNumbers("a")).containsExactly(4L, 3L);
    }

    @Test
    void flappingClockDoesNotEvictBackups() throws Exception {
        ScheduledBackups backups = newScheduler();
        for (int i = 0; i < 10; i++) {
            now = now.plus(Duration.ofDays(i % 2 == 0 ? 1 : -1));
            backups.backUpIfDue(backupDirectory("a"));
        }

        assertThat(serialNumbers("a")).containsExactly(1L);
    }

    @Test
    void discardsCorruptBackupAndRetries() throws Exception {
        runForHours(2, "a");
        source = (out, stale) -> {
            writeBackup(out, stale);
            out.write(0);
            return groups;
        };
        ScheduledBackups backups = runForHours(3, "a");
        assertThat(backups.status().problem().orElseThrow()).contains("damaged");
        assertThat(serialNumbers("a")).containsExactly(2L, 1L);
        assertThat(backupDirectory("a").partialFile()).doesNotExist();

        source = this::writeBackup;
        Files.writeString(backupDirectory("a").partialFile(), "left by a crash");
        advanceMinutes(1);
        backups.backUpIfDue(backupDirectory("a"));
        assertThat(backups.status().problem()).isEmpty();
        assertThat(serialNumbers("a")).containsExactly(3L, 2L);
    }

    @Test
    void loweringRetentionFreesSpaceOnFullDisk() throws Exception {
        runForHours(2, "a");
        source = (out, stale) -> {
            if (backupDirectory("a").list().size() > 1) {
                throw new IOException("No space left on device");
            }
            return writeBackup(out, stale);
        };
        assertThat(runForHours(1, "a").status().problem()).isPresent();

        newScheduler("--storage.reserve=16MiB", 1).backUpIfDue(backupDirectory("a"));

        assertThat(serialNumbers("a")).containsExactly(3L);
    }

    @Test
    void skipsBackupToProtectDiskReserve() throws Exception {
        ScheduledBackups backups = newScheduler("--storage.reserve=1000000GiB");

        backups.backUpIfDue(backupDirectory("a"));

        assertThat(backups.status().problem().orElseThrow()).contains("twice --storage.reserve");
        assertThat(temp.resolve("backups")).isEmptyDirectory();
        assertThat(temp.resolve("last-backup")).doesNotExist();
    }

    @Test
    void reportsHungAttemptAndQuorumLoss() throws Exception {
        ScheduledBackups backups = newScheduler();
        source = (out, stale) -> {
            advanceMinutes(11);
            assertThat(backups.status().problem().orElse("")).contains("may be unresponsive");
            throw new NoQuorumException("no leader", 3, List.of());
        };

        backups.backUpIfDue(backupDirectory("a"));

        assertThat(backups.status().problem().orElseThrow()).contains("no quorum");
    }

    private ScheduledBackups runForHours(int hours, String dataDirectory) throws Exception {
        ScheduledBackups backups = newScheduler();
        for (int i = 0; i < hours; i++) {
            advanceMinutes(60);
            backups.backUpIfDue(backupDirectory(dataDirectory));
        }
        return backups;
    }

    private ScheduledBackups newScheduler() throws Exception {
        return newScheduler("--storage.reserve=16MiB");
    }

    private ScheduledBackups newScheduler(String reserve) throws Exception {
        return newScheduler(reserve, 2);
    }

    private ScheduledBackups newScheduler(String reserve, int keep) throws Exception {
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

    private long writeBackup(OutputStream out, boolean allowStale) throws IOException {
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

    private BackupDirectory backupDirectory(String dataDirectory) {
        return new BackupDirectory(temp.resolve("backups"), "n1", dataDirectory);
    }

    private List<Long> serialNumbers(String dataDirectory) throws IOException {
        return backupDirectory(dataDirectory).list().stream()
                .map(BackupDirectory.Entry::serialNumber)
                .toList();
    }

    private void advanceMinutes(int minutes) {
        now = now.plus(Duration.ofMinutes(minutes));
        nanoTime += Duration.ofMinutes(minutes).toNanos();
    }
}
