package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FlagDisplayValuesTest {
    @Test
    void showsEffectiveValuesInsteadOfUnusedDefaults() throws InvalidConfigException {
        NodeConfig config = NodeConfigReader.read(
                List.of(
                        "--cluster.node-id=n2",
                        "--cluster.initial-members=n1=h1:7001:7002,n2=h2:8001:8002",
                        "--cluster.tls-cert-file=c.pem",
                        "--cluster.tls-key-file=k.pem",
                        "--cluster.tls-ca-file=ca.pem",
                        "--web.systemd-socket"),
                Map.of());

        assertThat(config.displayFlags().effectiveValues(config.web(), config.cluster()))
                .containsEntry("cluster.listen-address", "h2:8001")
                .containsEntry("cluster.advertise-address", "h2:8001")
                .containsEntry("admin.listen-address", "h2:8002")
                .containsEntry("admin.advertise-address", "h2:8002")
                .containsEntry("admin.tls-ca-file", "ca.pem")
                .containsEntry("web.listen-address", "")
                .containsEntry("push.timeout", "6s");
    }
}
