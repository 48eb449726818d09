package dev.quorumgate.app.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortRestrictionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --cluster.node-id=n1                                               | false
            --cluster.initial-members=n1=127.0.0.1:1:2                         | false
            --cluster.initial-members=n1=127.0.0.1:1:2,n2=127.0.0.1:3:4        | true
            """)
    void startingNodeAdmitsUnidentifiedCallersOnlyIfTheyMayBeMembers(String flag, boolean isAdmitted) throws Exception {
        NodeConfig config = NodeConfigReader.read(List.of(flag), Map.of("QUORUMGATE_CLUSTER_NODE_ID", "n1"));
        try (WebConfigFile webConfig = WebConfigFile.open(config.web().configFile())) {
            PortRestriction restriction =
                    new PortRestriction(config.cluster(), webConfig, Optional.empty(), () -> "starting");

            assertThat(restriction.get().orElseThrow().admitsUnidentified()).isEqualTo(isAdmitted);
        }
    }
}
