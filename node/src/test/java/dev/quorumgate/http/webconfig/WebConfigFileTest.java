package dev.quorumgate.http.webconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.common.tls.DatedCertificate;
import dev.quorumgate.http.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: an invalid web configuration file leaves a node with passwords unchanged, and never leaves a node more open
 * than intended. The error is reported until the file is fixed.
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
    @Tag("long")
    void keepsTheLastValidFileAndReportsTheProblem(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), USERS);
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            WebConfigFile.State valid = config.state();
            config.startWatching();

            if (text.equals(MISSING)) {
                Files.delete(file);
            } else {
                Files.writeString(file, text);
            }
            await().until(() -> config.reloadError().orElse("").contains("web.yml"));
            assertThat(config.state()).isEqualTo(valid);

            Files.writeString(file, USERS);
            await().until(() -> config.reloadError().isEmpty());
        }
    }

    @Test
    void invalidFileLocksNodeWithoutPasswordsUntilItIsValid(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), "{}");
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            assertThat(config.state().config().authenticatesClients()).isFalse();
            config.startWatching();

            Files.writeString(file, USERS.replace("users", "user"));
            await().until(() -> config.reloadError().toString().contains("rejects all requests"));
            assertThat(config.state().config().authenticatesClients()).isTrue();

            Files.writeString(file, "");
            await().until(() -> config.reloadError().toString().contains("the file is empty"));
            assertThat(config.lockReason()).isPresent();

            Files.writeString(file, "{}");
            await().until(() -> config.reloadError().isEmpty());
            assertThat(config.lockReason()).isEmpty();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("clientPolicyChanges")
    void keepsTlsSettingsOrLocks(String error, String before, String after, boolean locks, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), before);
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            Optional<WebConfig.Tls> tls = config.state().config().tls();
            config.startWatching();

            Files.writeString(file, after);

            await().until(() -> config.reloadError().toString().contains(error));
            assertThat(config.lockReason().isPresent()).isEqualTo(locks);
            assertThat(config.state().config().tls()).isEqualTo(tls);
        }
    }

    static Stream<Arguments> clientPolicyChanges() {
        String tls = TestCertificates.serverTlsConfig("ec");
        String required = tls + "  client_auth_type: RequireAndVerifyClientCert\n";
        String verified = required + "  client_ca_file: " + TestCertificates.certificate("ca") + "\n";
        String lostKey = verified.replace(TestCertificates.key("ec").toString(), "lost.key");
        return Stream.of(
                arguments("expected at least one name", verified, verified + "  client_allowed_sans: []", true),
                arguments(
                        "expected at least one name",
                        verified + "  client_allowed_sans: [a]",
                        verified + "  client_allowed_sans: []",
                        false),
                arguments("htttp", verified, verified + "htttp: {}", false),
                arguments("htttp", verified, verified + "htttp: {} # client_allowed_sans", false),
                arguments("htttp", verified, verified + "  client_allowed_sans: [a]\nhtttp: {}", true),
                arguments("client_alowed_sans", verified, verified + "  client_alowed_sans: [a]", true),
                arguments("expected at least one name", tls, verified + "  client_allowed_sans: []", true),
                arguments("lost.crt", tls, required + "  client_ca_file: lost.crt", true),
                arguments("client certificates need TLS", "{}", verified, true),
                arguments("client certificates need TLS", USERS, verified + USERS, false),
                arguments("lost.key", verified, lostKey, false),
                arguments("client_auth_type no longer", verified, tls, false),
                arguments("client_ca_file no longer", verified, required, false),
                arguments("client_allowed_sans no longer", verified + "  client_allowed_sans: [a]", verified, false));
    }

    @Test
    void expiredCertificateDoesNotReplaceValidCertificate(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig("ec"));
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            config.startWatching();

            String clients = "  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: "
                    + TestCertificates.certificate("another") + "\n" + USERS;

            Files.writeString(file, TestCertificates.serverTlsConfig("expired") + clients);

            await().until(() -> config.state().config().passwords().containsKey("alice"));
            assertThat(certificateSubject(config)).isEqualTo("CN=ec");
            assertThat(config.reloadError().orElseThrow()).contains("expired.pem", "CN=expired expired on");
            assertThat(config.state().config().verifiesClients()).isTrue();
            assertThat(config.state().tls().orElseThrow().clientCaCerts())
                    .extracting(ca -> ca.getSubjectX500Principal().getName())
                    .containsExactly("CN=another");

            Files.writeString(file, TestCertificates.serverTlsConfig("rsa") + clients);

            await().until(() -> certificateSubject(config).equals("CN=rsa"));
            assertThat(config.reloadError()).isEmpty();
        }
    }

    @Test
    void opensAndReloadsWithOnlyExpiredCertificate(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig("expired"));
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            config.startWatching();

            Files.writeString(file, TestCertificates.serverTlsConfig("expired") + "  min_version: TLS13\n");

            await().untilAsserted(() -> assertThat(
                            config.state().config().tls().orElseThrow().protocols())
                    .containsExactly("TLSv1.3"));
            assertThat(config.reloadError()).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void rejectsAnExpiredIntermediateButNotAnExpiredCrossCertificate(@TempDir Path directory) throws Exception {
        DatedCertificate root = DatedCertificate.createRoot("root");
        DatedCertificate intermediate = root.issue("intermediate", 3);
        root.writePemFiles(directory, intermediate.issue("old", 300), intermediate);
        try (WebConfigFile config = openAndWatch(directory)) {
            assertThat(config.state().tls().orElseThrow().certificateChain().expiry())
                    .isEqualTo(intermediate.expiry());

            root.writePemFiles(directory, intermediate.issue("new", 300), root.reissue(intermediate, -1));
            await().until(() -> config.reloadError().toString().contains("CN=intermediate expired on"));
            assertThat(certificateSubject(config)).isEqualTo("CN=old");

            root.writePemFiles(
                    directory,
                    intermediate.issue("new", 300),
                    intermediate,
                    DatedCertificate.createRoot("retired").reissue(root, -1));
            await().until(() -> certificateSubject(config).equals("CN=new"));

            root.writePemFiles(directory, intermediate.issue("expired", -1), intermediate);
            await().until(() -> config.reloadError().toString().contains("CN=expired expired on"));
            assertThat(certificateSubject(config)).isEqualTo("CN=new");
        }
    }

    @Tag("slow")
    @Test
    void defersNotYetValidCertificateUntilItIsValid(@TempDir Path directory) throws Exception {
        DatedCertificate root = DatedCertificate.createRoot("root");
        root.writePemFiles(directory, root.issue("old", 30));
        try (WebConfigFile config = openAndWatch(directory)) {
            DatedCertificate early = root.issueValidFrom("early", Instant.now().plusSeconds(3));

            root.writePemFiles(directory, early);

            await().until(() -> certificateSubject(config).equals("CN=early"));
            assertThat(early.certificate().getNotBefore()).isInThePast();
            assertThat(config.reloadError()).isEmpty();
        }
    }

    private static WebConfigFile openAndWatch(Path directory) throws IOException {
        WebConfigFile config = WebConfigFile.open(Optional.of(Files.writeString(
                directory.resolve("web.yml"), "tls_server_config: {cert_file: tls.crt, key_file: tls.key}")));
        config.startWatching();
        return config;
    }

    private static String certificateSubject(WebConfigFile config) {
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
