package dev.quorumgate.http.webconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.common.tls.DatedCertificate;
import dev.quorumgate.http.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: an invalid web configuration file leaves the active configuration, which HTTP and gRPC share, unchanged. The
 * error is reported until the file is fixed.
 */
@Tag("slow")
class WebConfigFileTest {
    private static final String USERS =
            "basic_auth_users:\n  alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge\n";
    private static final String MISSING = "no file";

    @ParameterizedTest
    @ValueSource(
            strings = {
                MISSING,
                "",
                "basic_auth_users:\n",
                "basic_auth_users: [",
                USERS + "unknown: 1",
                USERS + "tls_server_config: {cert_file: lost.crt, key_file: lost.key}"
            })
    void keepsTheLastValidFileAndReportsTheProblem(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), USERS);
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            WebConfigFile.State valid = config.state();
            config.follow();

            if (text.equals(MISSING)) {
                Files.delete(file);
            } else {
                Files.writeString(file, text);
            }
            await().until(() -> config.problem().orElse("").contains("web.yml"));
            assertThat(config.state()).isEqualTo(valid);

            Files.writeString(file, USERS);
            await().until(() -> config.problem().isEmpty());
        }
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOne(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), TestCertificates.server("ec"));
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            config.follow();

            Files.writeString(
                    file,
                    TestCertificates.server("expired")
                            + "  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: "
                            + TestCertificates.certificate("another") + "\n" + USERS);

            await().until(() -> config.state().config().passwords().containsKey("alice"));
            assertThat(subject(config)).isEqualTo("CN=ec");
            assertThat(config.problem().orElseThrow()).contains("expired.pem", "CN=expired expired on");
            assertThat(config.state().config().verifiesClients()).isTrue();
            assertThat(config.state().tls().orElseThrow().clientCaCerts())
                    .extracting(ca -> ca.getSubjectX500Principal().getName())
                    .containsExactly("CN=another");

            Files.writeString(file, TestCertificates.server("rsa") + USERS);

            await().until(() -> subject(config).equals("CN=rsa"));
            assertThat(config.problem()).isEmpty();
        }
    }

    @Test
    void aNodeWithOnlyAnExpiredCertificateStartsAndReloads(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), TestCertificates.server("expired"));
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            config.follow();

            Files.writeString(file, TestCertificates.server("expired") + "  min_version: TLS13\n");

            await().untilAsserted(() -> assertThat(
                            config.state().config().tls().orElseThrow().protocols())
                    .containsExactly("TLSv1.3"));
            assertThat(config.problem()).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void rejectsAnExpiredIntermediateButNotAnExpiredCrossCertificate(@TempDir Path directory) throws Exception {
        DatedCertificate root = DatedCertificate.root("root");
        DatedCertificate intermediate = root.issue("intermediate", 3);
        root.write(directory, intermediate.issue("old", 300), intermediate);
        try (WebConfigFile config = follow(directory)) {
            assertThat(config.state().tls().orElseThrow().path().expiry()).isEqualTo(intermediate.expiry());

            root.write(directory, intermediate.issue("new", 300), root.reissue(intermediate, -1));
            await().until(() -> config.problem().toString().contains("CN=intermediate expired on"));
            assertThat(subject(config)).isEqualTo("CN=old");

            root.write(
                    directory,
                    intermediate.issue("new", 300),
                    intermediate,
                    DatedCertificate.root("retired").reissue(root, -1));
            await().until(() -> subject(config).equals("CN=new"));

            root.write(directory, intermediate.issue("expired", -1), intermediate);
            await().until(() -> config.problem().toString().contains("CN=expired expired on"));
            assertThat(subject(config)).isEqualTo("CN=new");
        }
    }

    @Tag("slow")
    @Test
    void servesAnEarlyCertificateOnlyOnceItIsValid(@TempDir Path directory) throws Exception {
        DatedCertificate root = DatedCertificate.root("root");
        root.write(directory, root.issue("old", 30));
        try (WebConfigFile config = follow(directory)) {
            DatedCertificate early = root.issueFrom("early", Instant.now().plusSeconds(3));

            root.write(directory, early);

            await().until(() -> subject(config).equals("CN=early"));
            assertThat(early.certificate().getNotBefore()).isInThePast();
            assertThat(config.problem()).isEmpty();
        }
    }

    private static WebConfigFile follow(Path directory) throws IOException {
        WebConfigFile config = WebConfigFile.open(Optional.of(Files.writeString(
                directory.resolve("web.yml"), "tls_server_config: {cert_file: tls.crt, key_file: tls.key}")));
        config.follow();
        return config;
    }

    private static String subject(WebConfigFile config) {
        return config.state()
                .tls()
                .orElseThrow()
                .credentials()
                .chain()
                .get(0)
                .getSubjectX500Principal()
                .getName();
    }
}
