package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that backup files recorded by earlier versions can still be restored. */
class PreviousBackupsTest {
    private static final Path FORMATS = Path.of("src/test/resources/formats");

    @TempDir
    Path temp;

    static List<Path> recordedVersions() throws IOException {
        try (Stream<Path> directories = Files.list(FORMATS)) {
            return directories
                    .filter(directory -> Files.exists(directory.resolve("backup.qgb")))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recordedVersions")
    void restoresOldBackupWithRecordedDataHash(Path version) throws IOException {
        BackupRestorer restorer = BackupRestorer.forStandaloneNode(
                version.resolve("backup.qgb"), temp.resolve("data"), new Member("n1", "127.0.0.1", 1, 2));

        restorer.run(); // also reads back the restored data

        assertThat(HexFormat.of().toHexDigits(restorer.backupMetadata().stateHash()))
                .isEqualTo(Files.readString(version.resolve("data-hash.txt")).strip());
    }
}
