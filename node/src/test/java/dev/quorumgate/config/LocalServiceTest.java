package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalServiceTest {
    @TempDir
    Path directory;

    @Test
    void returnsEmptyIfNoServiceIsInstalled() {
        assertThat(LocalService.of(Map.of("QUORUMGATE_CLUSTER_TLS_DIR", "/tls"), Machine.LOCAL))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --log.level=debug                                                        | 9192
            --admin.listen-address=:7001                                             | 7001
            --admin.advertise-address=a:7002                                         | 7002
            --cluster.node-id=b --cluster.initial-members=a=x:7000,b=y:7010,c=z:7020 | 7011
            --typo --admin.listen-address=:7001 --push.timeout=soon                  | 7001
            """)
    void findsAdminPortDespiteInvalidFlags(String flags, int port) throws IOException {
        assertThat(serviceWithFlags(flags, Map.of()))
                .returns(port, LocalService::adminPort)
                .returns(Optional.empty(), LocalService::tlsFiles);
    }

    @Test
    void usesMemberCertificateAndAdminPortCa() throws IOException {
        Map<String, String> variables = Map.of("QUORUMGATE_CLUSTER_TLS_DIR", "etc/tls");
        Path certificate = Path.of("/etc/tls/tls.crt");
        Path key = Path.of("/etc/tls/tls.key");

        assertThat(serviceWithFlags("", variables).tlsFiles())
                .contains(new NodeConfig.TlsFiles(certificate, key, Path.of("/etc/tls/ca.crt")));
        assertThat(serviceWithFlags(
                                "--admin.tls-cert-file=/a --admin.tls-key-file=/b --admin.tls-ca-file=/c", variables)
                        .tlsFiles())
                .contains(new NodeConfig.TlsFiles(certificate, key, Path.of("/c")));
    }

    private LocalService serviceWithFlags(String flags, Map<String, String> variables) throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put(
                LocalService.FLAGS_FILE_VARIABLE,
                Files.writeString(directory.resolve("flags"), flags.replace(' ', '\n'))
                        .toString());
        return LocalService.of(environment, Machine.LOCAL).orElseThrow();
    }
}
