package dev.quorumgate.admin.cli.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.AllowedNames;
import dev.quorumgate.common.tls.DatedCertificate;
import dev.quorumgate.common.tls.PeerTrustManager;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.ReloadingTls;
import dev.quorumgate.common.tls.TestCa;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TlsCommandsTest {
    @TempDir
    Path temp;

    private Path directory;

    @BeforeEach
    void createCa() {
        directory = temp.resolve("my tls");
        runTls(ExitCode.DONE, "init", "--days=400");
    }

    @Test
    void nodeCertificateIsValidForAllHostNames() throws Exception {
        String longName = "a".repeat(63) + ".example";
        assertThat(runTls(
                        ExitCode.DONE,
                        "node",
                        "host1",
                        "10.0.0.2",
                        "fd00::3",
                        longName,
                        "--san=*.example.net,10.0.0.9"))
                .contains("--cluster.tls-dir", "--dir='" + directory + "'");

        for (String host : List.of("host1", "10.0.0.2", "fd00::3", longName)) {
            try (ReloadingTls node = ReloadingTls.open(pemFiles(host), AllowedNames.UNSET)) {
                assertThat(List.of(host, "quorumgate", "localhost", "127.0.0.1", "::1", "a.example.net", "10.0.0.9"))
                        .allMatch(node::isValidForHost);
                assertThat(node.isValidForHost("host2")).isFalse();
            }
        }
        for (Path key : List.of(directory.resolve("ca.key"), pemFiles("host1").key())) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("rw-------");
        }
        assertThat(directory.resolve("host1").toFile().list())
                .containsExactlyInAnyOrder("ca.crt", "tls.crt", "tls.key");
    }

    @Test
    void operatorCertificateCannotAuthenticateMember() throws Exception {
        runTls(ExitCode.DONE, "node", "host1");
        runTls(ExitCode.DONE, "operator", "alice", "bob@example.org", "on_call");
        X509Certificate[] alice = {readCertificate("alice")};

        try (ReloadingTls node = ReloadingTls.open(pemFiles("host1"), AllowedNames.UNSET)) {
            PeerTrustManager members = node.mutualTls().trustManager();
            members.withOperatorsAllowed().checkClientTrusted(alice, "EC");
            assertThatThrownBy(() -> members.checkClientTrusted(alice, "EC")).hasMessageContaining("serverAuth");
        }
        assertThatThrownBy(() -> ReloadingTls.open(pemFiles("alice"), AllowedNames.UNSET))
                .hasMessageContaining("quorumgate tls node");
        assertThat(runTls(ExitCode.REFUSED, "node", "alice")).contains("belongs to the operator");
    }

    @Test
    void repeatedCommandRenewsCertificateOnlyForNewSans() throws Exception {
        runTls(ExitCode.DONE, "node", "host1", "--san=first");
        X509Certificate before = readCertificate("host1");

        assertThat(runTls(ExitCode.DONE, "init")).contains("unchanged");
        assertThat(runTls(ExitCode.DONE, "node", "host1")).contains("unchanged");
        assertThat(readCertificate("host1")).isEqualTo(before);
        assertThat(runTls(ExitCode.DONE, "node", "host1", "--san=second")).contains("renewed", "first", "second");
        assertThat(readCertificate("host1").getPublicKey()).isEqualTo(before.getPublicKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca.crt", "ca.key"})
    void initDoesNotOverwriteIncompleteCa(String missingFile) throws Exception {
        Files.delete(directory.resolve(missingFile));

        assertThat(runTls(ExitCode.REFUSED, "init")).contains(missingFile + "' does not exist");
        assertThat(directory.resolve(missingFile)).doesNotExist();
    }

    @Test
    void nodeAcceptsAnyMixOfOldAndRenewedFiles() throws Exception {
        runTls(ExitCode.DONE, "node", "host1", "--days=5");
        PemFiles renewed = pemFiles("host1");
        PemFiles old = PemFiles.inDirectory(temp);
        Files.copy(renewed.caCerts(), old.caCerts());
        Files.copy(renewed.certificate(), old.certificate());
        Files.move(renewed.key(), old.key());
        assertThat(runTls(ExitCode.DONE, "list", "-o", "json")).contains("\"expiring\"", "tls renew");

        assertThat(runTls(ExitCode.DONE, "renew", "--authority", "--days=1000")).contains("in 3649d", "in 999d");

        for (PemFiles certificateFiles : List.of(old, renewed)) {
            for (PemFiles caFiles : List.of(old, renewed)) {
                try (ReloadingTls node = ReloadingTls.open(
                        new PemFiles(certificateFiles.certificate(), old.key(), caFiles.caCerts()),
                        AllowedNames.UNSET)) {
                    assertThat(node.isValidForHost("host1")).isTrue();
                }
            }
        }
        assertThat(renewed.caCerts()).hasSameTextualContentAs(directory.resolve("ca.crt"));
    }

    @Test
    void renewsOnlyNamedCertificates() throws Exception {
        runTls(ExitCode.DONE, "operator", "alice", "bob", "--days=5");
        X509Certificate bob = readCertificate("bob");

        assertThat(runTls(ExitCode.NOT_FOUND, "renew", "bob", "carol")).contains("'carol'", "alice, bob");
        assertThat(runTls(ExitCode.DONE, "renew", "alice")).contains("operator", "in 364d");
        assertThat(readCertificate("bob")).isEqualTo(bob);
    }

    @Test
    void certificateExpiresNoLaterThanCa() throws Exception {
        assertThat(runTls(ExitCode.DONE, "node", "host1", "--days=500")).contains("in 399d", "renew --authority");

        directory = temp.resolve("expired");
        CertificateAuthority.create(directory, Instant.now().minusSeconds(60));
        assertThat(runTls(ExitCode.REFUSED, "node", "host1")).contains("the CA expired");
        runTls(ExitCode.DONE, "renew", "--authority");
        assertThat(runTls(ExitCode.DONE, "node", "host1")).contains("in 364d");
    }

    @Test
    void externalCaReissuesCertificateOnlyOnExplicitRequest() throws Exception {
        runTls(ExitCode.DONE, "node", "host1");
        Files.delete(directory.resolve("ca.key"));
        new TestCa(directory).issueCertificates(1, "unused");

        assertThat(runTls(ExitCode.REFUSED, "renew")).contains("another CA");
        assertThat(runTls(ExitCode.DONE, "node", "host1")).contains("renewed");
        ReloadingTls.open(pemFiles("host1"), AllowedNames.UNSET).close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "..",
                "../x",
                "a/b",
                "a\\b",
                "CA.key",
                "ca.crt",
                "a b",
                "a,b",
                "h:9191",
                "h\n",
                "hö",
                "*.a",
                "::1%/../x"
            })
    void rejectsInvalidNameWithoutWritingFiles(String name) {
        runTls(ExitCode.USAGE, "node", "good", name);
        runTls(ExitCode.USAGE, "operator", "good", name);
        runTls(ExitCode.NOT_FOUND, "renew", name);

        assertThat(temp.toFile().list()).containsExactly("my tls");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("ca.crt", "ca.key");
    }

    @Test
    void explainsInvalidArgumentsAndDirectory() {
        assertThat(runTls(ExitCode.USAGE, "node", "10.0.0.256")).contains("IP address");
        assertThat(runTls(ExitCode.USAGE, "node", "host1", "--days=0")).contains("--days");
        directory = directory.resolve("ca.crt");
        assertThat(runTls(ExitCode.NOT_FOUND, "node", "host1")).contains("quorumgate tls init");
        assertThat(runTls(ExitCode.FAILED, "init")).contains("is not a directory");
    }

    @Test
    void listShowsExpiringIntermediate() throws Exception {
        DatedCertificate root = DatedCertificate.createRoot("root");
        DatedCertificate intermediate = root.issue("intermediate", 3);
        directory = Files.createDirectory(temp.resolve("external"));
        root.writePemFiles(directory, intermediate.issue("leaf", 300), intermediate);

        assertThat(runTls(ExitCode.DONE, "list")).contains("expiring", "get a new intermediate certificate");
    }

    private PemFiles pemFiles(String name) {
        return PemFiles.inDirectory(directory.resolve(name));
    }

    private X509Certificate readCertificate(String name) throws IOException {
        return SubjectDirectory.of(directory, name).readCertificate();
    }

    private String runTls(ExitCode expected, String... tlsArguments) {
        List<String> arguments = new ArrayList<>(List.of("tls"));
        arguments.addAll(List.of(tlsArguments));
        arguments.add("--dir=" + directory);
        StringWriter output = new StringWriter();
        int code = Cli.run(arguments, new PrintWriter(output), new PrintWriter(output));
        assertThat(code).as("%s", output).isEqualTo(expected.number());
        return output.toString();
    }
}
