package dev.quorumgate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.config.InvalidConfigException;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.http.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the preflight check rejects exactly the settings that would prevent startup. */
class PreflightTest {
    @ParameterizedTest
    @CsvSource({
        "--web.listen-address=:9192, --admin.listen-address",
        "--web.listen-address=localhost:9191, --cluster.listen-address",
        "--otlp.grpc-listen-address=:9091, --otlp.grpc-listen-address",
        "--web.listen-address=0.0.0.0:9091 --web.listen-address=[::]:9091, --web.listen-address"
    })
    void reportsBothFlagsOfAddressConflict(String flags, String conflictingFlag) throws InvalidConfigException {
        assertThat(runPreflight(flags).problems())
                .singleElement()
                .asString()
                .startsWith("--web.listen-address: ")
                .contains("conflicts with " + conflictingFlag);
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
        assertThat(runPreflight(flags).problems()).isEmpty();
    }

    @Test
    void warnsOfExpiredWebCertificate(@TempDir Path directory) throws IOException, InvalidConfigException {
        Path file = Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig("expired"));

        Preflight.Result result = runPreflight("--web.config.file=" + file);

        assertThat(result.problems()).isEmpty();
        assertThat(result.warnings()).anyMatch(line -> line.contains("CN=expired expired on"));
    }

    @Test
    void warnsIfRulesFileMisspellsUser(@TempDir Path files) throws Exception {
        Path web = Files.writeString(
                files.resolve("web.yml"),
                "basic_auth_users: {ops: '$2y$04$rqrlAzXau2gpnYvHgZnVp.91L7piwYf/TiDx1apSFVyIY/JwIlPEq'}");
        Path rules = files.resolve("rules.yml");
        String flags = "--web.config.file=" + web + " --rules.file=" + rules;

        Files.writeString(rules, "access: [{user: ops, may: scrape}]");
        assertThat(runPreflight(flags).warnings()).isEmpty();

        Files.writeString(rules, "access: [{user: opz, may: scrape}]");
        Preflight.Result result = runPreflight(flags);
        assertThat(result.problems()).isEmpty();
        assertThat(result.warnings()).singleElement().asString().contains("lock clients out", "opz");

        Files.writeString(rules, "access: [{user: ops, may: scrape}, {user: etl, may: push}]");
        assertThat(runPreflight(flags).warnings()).singleElement().asString().contains("\"etl\" cannot authenticate");
    }

    private static Preflight.Result runPreflight(String flags) throws InvalidConfigException {
        return Preflight.check(NodeConfigReader.read(List.of(flags.split(" ")), Map.of()), Preflight.Scope.CONFIG);
    }
}
