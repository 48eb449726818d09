package dev.quorumgate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.config.InvalidConfigException;
import dev.quorumgate.config.NodeConfigReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the check rejects listen addresses that a node cannot bind together, and no others. */
class PreflightTest {
    @ParameterizedTest
    @CsvSource({
        "--web.listen-address=:9192, --admin.listen-address",
        "--web.listen-address=localhost:9191, --cluster.listen-address",
        "--otlp.grpc-listen-address=:9091, --otlp.grpc-listen-address",
        "--web.listen-address=0.0.0.0:9091 --web.listen-address=[::]:9091, --web.listen-address"
    })
    void namesBothFlagsOfAConflict(String flags, String other) throws InvalidConfigException {
        assertThat(problems(flags))
                .singleElement()
                .asString()
                .startsWith("--web.listen-address: ")
                .contains("conflicts with " + other);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--web.listen-address=127.0.0.2:9192",
                "--web.listen-address=127.0.0.1:9091 --web.listen-address=[::1]:9091",
                "--web.listen-address=:0 --web.listen-address=:0",
                "--web.systemd-socket --otlp.grpc-listen-address=:9091"
            })
    void acceptsAddressesThatCanBeBoundTogether(String flags) throws InvalidConfigException {
        assertThat(problems(flags)).isEmpty();
    }

    private static List<String> problems(String flags) throws InvalidConfigException {
        return Preflight.problems(NodeConfigReader.read(List.of(flags.split(" ")), Map.of()), Preflight.Scope.CONFIG);
    }
}
