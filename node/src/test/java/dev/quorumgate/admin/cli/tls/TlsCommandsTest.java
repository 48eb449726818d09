package dev.quorumgate.admin.cli.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.cli.base.ExitCode;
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
    void createAnCa() {
        directory = temp.resolve("my tls");
        tls(ExitCode.DONE, "init", "--days=400");
    }

    @Test
    void aNodeAcceptsItsFilesForAllItsNames() throws Exception {
        String longName = "a".repeat(63) + ".example";
        assertThat(tls(ExitCode.DONE, "node", "host1", "10.0.0.2", "fd00::3", longName, "--san=*.example.net,10.0.0.9"))
                .contains("--cluster.tls-dir", "--dir='" + directory + "'");

        for (String host : List.of("host1", "10.0.0.2", "fd00::3", longName)) {
            try (ReloadingTls node = ReloadingTls.open(files(host))) {
                assertThat(List.of(host, "quorumgate", "localhost", "127.0.0.1", "::1", "a.example.net", "10.0.0.9"))
                        .allMatch(node::isFor);
                assertThat(node.isFor("host2")).isFalse();
            }
        }
        for (Path key : List.of(directory.resolve("ca.key"), files("host1").key())) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("rw-------");
        }
        assertThat(directory.resolve("host1").toFile().list())
                .containsExactlyInAnyOrder("ca.crt", "tls.crt", "tls.key");
    }

    @Test
    void anOperatorIsNoMember() throws Exception {
        tls(ExitCode.DONE, "node", "host1");
        tls(ExitCode.DONE, "operator", "alice", "bob@example.org", "on_call");
        X509Certificate[] alice = {certificate("alice")};

        try (ReloadingTls node = ReloadingTls.open(files("host1"))) {
            PeerTrustManager members = node.managers().trust();
            members.withOperators().checkClientTrusted(alice, "EC");
            assertThatThrownBy(() -> members.checkClientTrusted(alice, "EC")).hasMessageContaining("serverAuth");
        }
        assertThatThrownBy(() -> ReloadingTls.open(files("alice"))).hasMessageContaining("quorumgate tls node");
        assertThat(tls(ExitCode.REFUSED, "node", "alice")).contains("belongs to the operator");
    }

    @Test
    void aRepeatedCommandOnlyAddsNames() throws Exception {
        tls(ExitCode.DONE, "node", "host1", "--san=first");
        X509Certificate before = certificate("host1");

        assertThat(tls(ExitCode.DONE, "init")).contains("unchanged");
        assertThat(tls(ExitCode.DONE, "node", "host1")).contains("unchanged");
        assertThat(certificate("host1")).isEqualTo(before);
        assertThat(tls(ExitCode.DONE, "node", "host1", "--san=second")).contains("renewed", "first", "second");
        assertThat(certificate("host1").getPublicKey()).isEqualTo(before.getPublicKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca.crt", "ca.key"})
    void halfOfAnAuthorityIsNotOverwritten(String lost) throws Exception {
        Files.delete(directory.resolve(lost));

        assertThat(tls(ExitCode.REFUSED, "init")).contains(lost + "' does not exist");
        assertThat(directory.resolve(lost)).doesNotExist();
    }

    @Test
    void aNodeAcceptsEveryMixOfOldAndRenewedFiles() throws Exception {
        tls(ExitCode.DONE, "node", "host1", "--days=5");
        PemFiles renewed = files("host1");
        PemFiles old = PemFiles.in(temp);
        Files.copy(renewed.caCerts(), old.caCerts());
        Files.copy(renewed.certificate(), old.certificate());
        Files.move(renewed.key(), old.key());
        assertThat(tls(ExitCode.DONE, "list", "-o", "json")).contains("\"expiring\"", "tls renew");

        assertThat(tls(ExitCode.DONE, "renew", "--authority", "--days=1000")).contains("in 3649d", "in 999d");

        for (PemFiles one : List.of(old, renewed)) {
            for (PemFiles other : List.of(old, renewed)) {
                try (ReloadingTls node =
                        ReloadingTls.open(new PemFiles(one.certificate(), old.key(), other.caCerts()))) {
                    assertThat(node.isFor("host1")).isTrue();
                }
            }
        }
        assertThat(renewed.caCerts()).hasSameTextualContentAs(directory.resolve("ca.crt"));
    }

    @Test
    void renewsOnlyTheNamedCertificates() throws Exception {
        tls(ExitCode.DONE, "operator", "alice", "bob", "--days=5");
        X509Certificate bob = certificate("bob");

        assertThat(tls(ExitCode.NOT_FOUND, "renew", "bob", "carol")).contains("'carol'", "alice, bob");
        assertThat(tls(ExitCode.DONE, "renew", "alice")).contains("operator", "in 364d");
        assertThat(certificate("bob")).isEqualTo(bob);
    }

    @Test
    void noCertificateOutlastsItsAuthority() throws Exception {
        assertThat(tls(ExitCode.DONE, "node", "host1", "--days=500")).contains("in 399d", "renew --authority");

        directory = temp.resolve("expired");
        CertificateAuthority.create(directory, Instant.now().minusSeconds(60));
        assertThat(tls(ExitCode.REFUSED, "node", "host1")).contains("the CA expired");
        tls(ExitCode.DONE, "renew", "--authority");
        assertThat(tls(ExitCode.DONE, "node", "host1")).contains("in 364d");
    }

    @Test
    void anAuthorityFromOpensslTakesOverACertificateOnlyOnRequest() throws Exception {
        tls(ExitCode.DONE, "node", "host1");
        Files.delete(directory.resolve("ca.key"));
        new TestCa(directory).sign(1, "unused");

        assertThat(tls(ExitCode.REFUSED, "renew")).contains("another CA");
        assertThat(tls(ExitCode.DONE, "node", "host1")).contains("renewed");
        ReloadingTls.open(files("host1")).close();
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
    void aBadNameWritesNothing(String name) {
        tls(ExitCode.USAGE, "node", "good", name);
        tls(ExitCode.USAGE, "operator", "good", name);
        tls(ExitCode.NOT_FOUND, "renew", name);

        assertThat(temp.toFile().list()).containsExactly("my tls");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("ca.crt", "ca.key");
    }

    @Test
    void namesTheCauseOfAMistake() {
        assertThat(tls(ExitCode.USAGE, "node", "10.0.0.256")).contains("IP address");
        assertThat(tls(ExitCode.USAGE, "node", "host1", "--days=0")).contains("--days");
        directory = directory.resolve("ca.crt");
        assertThat(tls(ExitCode.NOT_FOUND, "node", "host1")).contains("quorumgate tls init");
        assertThat(tls(ExitCode.FAILED, "init")).contains("is not a directory");
    }

    private PemFiles files(String name) {
        return PemFiles.in(directory.resolve(name));
    }

    private X509Certificate certificate(String name) throws IOException {
        return SubjectDirectory.in(directory, name).certificate();
    }

    private String tls(ExitCode expected, String... words) {
        List<String> arguments = new ArrayList<>(List.of("tls"));
        arguments.addAll(List.of(words));
        arguments.add("--dir=" + directory);
        StringWriter text = new StringWriter();
        int code = Cli.run(arguments, new PrintWriter(text), new PrintWriter(text));
        assertThat(code).as("%s", text).isEqualTo(expected.number());
        return text.toString();
    }
}
