package dev.quorumgate.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that changed TLS files are reloaded if they are valid, and otherwise reported with the reason. */
@Tag("slow")
class ReloadingTlsTest {
    @TempDir
    Path temp;

    private TestCa ca;
    private TestCa otherCa;

    @BeforeEach
    void createCertificates() {
        ca = new TestCa(temp.resolve("one")).issueCertificates(30, "n1=h1.example,*.example.net,10.0.0.1,::1", "n2");
        otherCa = new TestCa(temp.resolve("another")).issueCertificates(30, "n1", "n3");
    }

    @Test
    void matchesHostsAgainstSubjectAlternativeNames() throws IOException {
        ReloadingTls tls = ReloadingTls.open(ca.pemFiles("n1"), AllowedNames.ANY);

        assertThat(tls.isValidForHost("h1.example")).isTrue();
        assertThat(tls.isValidForHost("H1.Example")).isTrue();
        assertThat(tls.isValidForHost("a.example.net")).isTrue();
        assertThat(tls.isValidForHost("10.0.0.1")).isTrue();
        assertThat(tls.isValidForHost("0:0:0:0:0:0:0:1")).isTrue();
        assertThat(tls.isValidForHost("example.net")).isFalse();
        assertThat(tls.isValidForHost("a.b.example.net")).isFalse();
        assertThat(tls.isValidForHost("10.0.0.2")).isFalse();
    }

    @Test
    void startupFailsWithInvalidCertificate() {
        ca.issueCertificates(-1, "expired");
        PemFiles untrusted = new PemFiles(
                otherCa.pemFiles("n1").certificate(), otherCa.pemFiles("n1").key(), ca.caCerts());
        PemFiles mismatchedKey =
                new PemFiles(ca.pemFiles("n1").certificate(), ca.pemFiles("n2").key(), ca.caCerts());

        assertThatThrownBy(() -> ReloadingTls.open(ca.pemFiles("expired"), AllowedNames.ANY))
                .isInstanceOf(IOException.class)
                .hasMessageMatching(
                        "file '.*expired.crt' would be rejected by all other nodes: the certificate of CN=expired expired on \\S+");
        assertThatThrownBy(() -> ReloadingTls.open(untrusted, AllowedNames.ANY))
                .hasMessageContaining("the certificate of CN=n1, issued by CN=Quorumgate authority ")
                .hasMessageContaining(", is not signed by a CA in '" + ca.caCerts() + "'");
        assertThatThrownBy(() -> ReloadingTls.open(mismatchedKey, AllowedNames.ANY))
                .hasMessageContaining("the private key does not belong to the certificate for CN=n1");
        assertThatThrownBy(() -> ReloadingTls.open(ca.pemFiles("n9"), AllowedNames.ANY))
                .hasMessageContaining("n9.crt' does not exist");
    }

    @Test
    void loadsNewFilesOnceTheyStopChanging() throws IOException {
        PemFiles files = ca.pemFiles("n1");
        ReloadingTls tls = ReloadingTls.open(files, AllowedNames.ANY);
        X509Certificate before = tls.certificate();

        ca.issueCertificates(30, "n1");
        tls.pollFiles();
        X509Certificate afterFirstCheck = tls.certificate();
        tls.pollFiles();

        assertThat(afterFirstCheck).isEqualTo(before);
        assertThat(tls.certificate()).isNotEqualTo(before);
    }

    @Test
    void rejectsRenewedCertificateThatLacksAdvertisedHost() throws IOException {
        ReloadingTls tls = ReloadingTls.open(ca.pemFiles("n1"), AllowedNames.ANY);
        tls.keepValidForHost("h1.example");

        ca.issueCertificates(30, "n1=other.example");
        pollFilesTwice(tls);
        assertThat(tls.reloadError().orElseThrow()).contains("is not valid for 'h1.example'");
        assertThat(tls.isValidForHost("h1.example")).isTrue();

        ca.issueCertificates(30, "n1=other.example,h1.example");
        pollFilesTwice(tls);
        assertThat(tls.reloadError()).isEmpty();
        assertThat(tls.isValidForHost("other.example")).isTrue();
    }

    /** Startup only warns about such a certificate, which is enough for a single node. */
    @Test
    void renewsCertificateThatNeverHadAdvertisedHost() throws IOException {
        ReloadingTls tls = ReloadingTls.open(ca.pemFiles("n1"), AllowedNames.ANY);
        tls.keepValidForHost("unlisted.example");

        ca.issueCertificates(30, "n1=other.example");
        pollFilesTwice(tls);

        assertThat(tls.isValidForHost("other.example")).isTrue();
    }

    @Test
    void keepsOldCertificateWhileNewFilesAreInvalid() throws IOException {
        PemFiles files = ca.pemFiles("n1");
        ReloadingTls tls = ReloadingTls.open(files, AllowedNames.ANY);
        X509Certificate before = tls.certificate();

        copy(ca.pemFiles("n2").certificate(), files.certificate());
        pollFilesTwice(tls);
        assertThat(tls.certificate()).isEqualTo(before);
        assertThat(tls.reloadError())
                .hasValueSatisfying(problem -> assertThat(problem).contains("private key"));

        copy(ca.pemFiles("n2").key(), files.key());
        pollFilesTwice(tls);
        assertThat(tls.reloadError()).isEmpty();
        assertThat(tls.certificate().getSubjectX500Principal().getName()).isEqualTo("CN=n2");
    }

    @Test
    void trustsAddedCaAfterReload() throws Exception {
        PemFiles files = ca.pemFiles("n1");
        ReloadingTls tls = ReloadingTls.open(files, AllowedNames.ANY);
        X509Certificate[] untrustedChain = {
            Pem.parseCertificates(Files.readString(otherCa.pemFiles("n3").certificate()))
                    .get(0)
        };
        MutualTls managers = tls.mutualTls();
        assertThatThrownBy(() -> managers.trustManager().checkClientTrusted(untrustedChain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("the certificate of CN=n3, issued by")
                .hasMessageContaining("is not signed by a CA in");

        Files.writeString(files.caCerts(), Files.readString(files.caCerts()) + Files.readString(otherCa.caCerts()));
        pollFilesTwice(tls);

        assertThatCode(() -> managers.trustManager().checkClientTrusted(untrustedChain, "UNKNOWN"))
                .doesNotThrowAnyException();
    }

    /** A handshake requests the certificate and then the key. A reload in between must not mix two key pairs. */
    @Test
    void reloadKeepsKeyPairOfHandshakeInProgress() throws IOException {
        ReloadingTls tls = ReloadingTls.open(ca.pemFiles("n1"), AllowedNames.ANY);
        MutualTls managers = tls.mutualTls();
        String oldAlias = managers.keyManager().chooseEngineServerAlias("EC", null, null);
        X509Certificate before = tls.certificate();

        ca.issueCertificates(30, "n1");
        pollFilesTwice(tls);
        String newAlias = managers.keyManager().chooseEngineClientAlias(new String[] {"RSA", "EC"}, null, null);

        assertThat(newAlias).isNotEqualTo(oldAlias);
        assertThat(managers.keyManager().getCertificateChain(oldAlias)).containsExactly(before);
        assertThat(managers.keyManager().getPrivateKey(oldAlias))
                .isNotEqualTo(managers.keyManager().getPrivateKey(newAlias));
        assertThat(managers.keyManager().getCertificateChain(newAlias)).containsExactly(tls.certificate());
    }

    private static void pollFilesTwice(ReloadingTls tls) {
        tls.pollFiles();
        tls.pollFiles();
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }
}
