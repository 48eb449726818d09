package dev.quorumgate.app.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrapRestoreTest {
    @Test
    void interruptedRestoreBlocksStartupUnlessRetried(@TempDir Path storage) throws Exception {
        Path leftover = Files.createDirectories(DataLayout.restoreWorkDirectory(storage));
        try (DataDirectory directory = DataDirectory.open(storage)) {
            assertThatThrownBy(() -> BootstrapRestore.cleanUpInterruptedRestore(
                            NodeConfigReader.read(List.of("--storage.path=" + storage), Map.of()), directory))
                    .hasMessageContaining("was interrupted; repeat it");
            assertThat(leftover).exists();

            BootstrapRestore.cleanUpInterruptedRestore(
                    NodeConfigReader.read(List.of("--backup.restore-from=a.qgb"), Map.of()), directory);
            assertThat(leftover).doesNotExist();
        }
    }
}
