package dev.quorumgate.clustertests.wiring;

import dev.quorumgate.clustertests.harness.Build;
import java.nio.file.Path;

/** Input files from the test resources of {@code node}, each with one sample that it contains. */
final class Fixtures {
    private static final Path RESOURCES = Build.root().resolve("node/src/test/resources");

    static final Path BACKUP = RESOURCES.resolve("formats/v0.1/backup.qgb");
    static final String BACKUP_SAMPLE = "b{dir=\"/var/log\",instance=\"\",job=\"base\"} 2\n";

    static final Path PUSHGATEWAY_FILE =
            RESOURCES.resolve("dev/quorumgate/storage/pushgateway/PersistenceFileFuzzTestInputs/read/1.11.2");
    static final String PUSHGATEWAY_SAMPLE = "a{i=\"1\",instance=\"\",job=\"j\",x=\"1\"} 3\n";

    private Fixtures() {}
}
