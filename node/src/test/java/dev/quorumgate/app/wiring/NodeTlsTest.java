package dev.quorumgate.app.wiring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.common.tls.DatedCertificate;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeTlsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1.gateway.example         |                         | did not create the CA CN=company
            n1.gateway.example         | *                       |
            n1.gateway.example         | alice, *.gateway.example |
            n1.gateway.example         | alice,gateway.example   | is in --cluster.tls-allowed-names
            mallory@n1.gateway.example | *.gateway.example       | is in --cluster.tls-allowed-names
            """)
    void foreignCaNeedsListOfNames(String name, String allowed, String error) throws Exception {
        DatedCertificate root = DatedCertificate.createRoot("company");
        root.writePemFiles(directory, root.issue(name, 30));
        NodeConfig config = NodeConfigReader.read(
                List.of("--cluster.tls-dir=" + directory, "--storage.path=" + directory.resolve("data")),
                allowed == null ? Map.of() : Map.of("QUORUMGATE_CLUSTER_TLS_ALLOWED_NAMES", allowed));

        if (error == null) {
            NodeTls.open(config.cluster()).orElseThrow().close();
        } else {
            assertThatThrownBy(() -> NodeTls.open(config.cluster())).hasMessageContaining(error);
        }
    }
}
