package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the backup of each release restores the state that the release served. */
class PreviousBackupsTest {
    @TempDir
    Path temp;

    /** Returns the releases, preceded by the first build that wrote backups. */
    static Stream<RecordedRelease> recordings() throws IOException {
        return Stream.concat(
                Stream.of(new RecordedRelease(RecordedRelease.FORMATS.resolve("v0.1"))),
                RecordedRelease.all().stream());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recordings")
    void restoredBackupHasWhatReleaseServed(RecordedRelease release) throws IOException {
        Path data = temp.resolve("data");

        BackupRestorer.forStandaloneNode(
                        release.directory().resolve("backup.qgb"), data, new Member("n1", "127.0.0.1", 1, 2))
                .run();

        release.assertServedSameAs(RecordedRelease.load(data));
    }
}
