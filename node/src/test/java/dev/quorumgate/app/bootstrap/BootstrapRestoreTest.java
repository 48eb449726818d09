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
    void aNodeDoesNotBeginWithoutDataAfterAnInterruptedRestore(@TempDir Path storage) throws Exception {
        Path rest = Files.createDirectories(DataLayout.restoring(storage));
        try (DataDirectory directory = DataDirectory.open(storage)) {
            assertThatThrownBy(() ->
                            BootstrapRestore.clearInterrupted(NodeConfigReader.read(List.of(), Map.of()), directory))
                    .hasMessageContaining("was interrupted; repeat it");
            assertThat(rest).exists();

            BootstrapRestore.clearInterrupted(
                    NodeConfigReader.read(List.of("--backup.restore-from=a.qgb"), Map.of()), directory);
            assertThat(rest).doesNotExist();
        }
    }
}
