package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quorumgate.cluster.model.BackupSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastBackupTest {
    private static final Instant NOW = Instant.parse("2026-11-21T03:00:00Z");
    private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
    private static final BackupSource SOURCE = (out, allowStale) -> 7;

    @Test
    void backupTimeSurvivesRestart(@TempDir Path storage) throws Exception {
        LastBackup backup = new LastBackup(storage, CLOCK);
        assertThat(backup.time()).isEmpty();

        assertThat(writeBackup(backup)).isEqualTo(7);

        assertThat(backup.time()).contains(NOW);
        assertThat(new LastBackup(storage, Clock.systemUTC()).time()).contains(NOW);
    }

    @Test
    void ignoresBackupWhoseFinalFlushFails(@TempDir Path storage) throws IOException {
        LastBackup backup = new LastBackup(storage, CLOCK);
        OutputStream broken = new OutputStream() {
            @Override
            public void write(int value) {}

            @Override
            public void flush() throws IOException {
                throw new IOException("the client has gone");
            }
        };

        assertThatIOException()
                .isThrownBy(() -> backup.withTimeRecording(SOURCE).writeTo(broken, false));

        assertThat(backup.time()).isEmpty();
    }

    @Test
    void replacesCorruptFile(@TempDir Path storage) throws Exception {
        Files.writeString(storage.resolve("last-backup"), "2026-11-");
        LastBackup backup = new LastBackup(storage, CLOCK);
        assertThat(backup.time()).isEmpty();

        writeBackup(backup);

        assertThat(new LastBackup(storage, CLOCK).time()).contains(NOW);
    }

    @Test
    void backupSucceedsIfTimestampCannotBeWritten(@TempDir Path storage) throws Exception {
        LastBackup backup = new LastBackup(storage.resolve("missing"), CLOCK);

        assertThat(writeBackup(backup)).isEqualTo(7);

        assertThat(backup.time()).contains(NOW);
    }

    private static long writeBackup(LastBackup backup) throws Exception {
        return backup.withTimeRecording(SOURCE).writeTo(OutputStream.nullOutputStream(), false);
    }
}
