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
    private TestCa another;

    @BeforeEach
    void makeCertificates() {
        ca = new TestCa(temp.resolve("one")).sign(30, "n1=h1.example,*.example.net,10.0.0.1,::1", "n2");
        another = new TestCa(temp.resolve("another")).sign(30, "n1", "n3");
    }

    @Test
    void readsTheNamesOfItsCertificate() throws IOException {
        ReloadingTls tls = ReloadingTls.open(ca.files("n1"));

        assertThat(tls.isFor("h1.example")).isTrue();
        assertThat(tls.isFor("H1.Example")).isTrue();
        assertThat(tls.isFor("a.example.net")).isTrue();
        assertThat(tls.isFor("10.0.0.1")).isTrue();
        assertThat(tls.isFor("0:0:0:0:0:0:0:1")).isTrue();
        assertThat(tls.isFor("example.net")).isFalse();
        assertThat(tls.isFor("a.b.example.net")).isFalse();
        assertThat(tls.isFor("10.0.0.2")).isFalse();
    }

    @Test
    void refusesToStartWithAnUnusableCertificate() {
        ca.sign(-1, "expired");
        PemFiles ofAnother = new PemFiles(
                another.files("n1").certificate(), another.files("n1").key(), ca.caCerts());
        PemFiles noPair =
                new PemFiles(ca.files("n1").certificate(), ca.files("n2").key(), ca.caCerts());

        assertThatThrownBy(() -> ReloadingTls.open(ca.files("expired")))
                .isInstanceOf(IOException.class)
                .hasMessageMatching(
                        "file '.*expired.crt' would be rejected by all other nodes: the certificate of CN=expired expired on \\S+");
        assertThatThrownBy(() -> ReloadingTls.open(ofAnother))
                .hasMessageContaining("the certificate of CN=n1, issued by CN=test authority ")
                .hasMessageContaining(", is not signed by a CA in '" + ca.caCerts() + "'");
        assertThatThrownBy(() -> ReloadingTls.open(noPair))
                .hasMessageContaining("the private key does not belong to the certificate for CN=n1");
        assertThatThrownBy(() -> ReloadingTls.open(ca.files("n9"))).hasMessageContaining("n9.crt' does not exist");
    }

    @Test
    void loadsNewFilesOnceTheyStopChanging() throws IOException {
        PemFiles files = ca.files("n1");
        ReloadingTls tls = ReloadingTls.open(files);
        X509Certificate before = tls.certificate();

        ca.sign(30, "n1");
        tls.check();
        X509Certificate whileTheyMayStillBeWritten = tls.certificate();
        tls.check();

        assertThat(whileTheyMayStillBeWritten).isEqualTo(before);
        assertThat(tls.certificate()).isNotEqualTo(before);
    }

    @Test
    void keepsTheOldCertificatesWhileTheNewOnesAreUnusable() throws IOException {
        PemFiles files = ca.files("n1");
        ReloadingTls tls = ReloadingTls.open(files);
        X509Certificate before = tls.certificate();

        copy(ca.files("n2").certificate(), files.certificate());
        checkTwice(tls);
        assertThat(tls.certificate()).isEqualTo(before);
        assertThat(tls.problem())
                .hasValueSatisfying(problem -> assertThat(problem).contains("private key"));

        copy(ca.files("n2").key(), files.key());
        checkTwice(tls);
        assertThat(tls.problem()).isEmpty();
        assertThat(tls.certificate().getSubjectX500Principal().getName()).isEqualTo("CN=n2");
    }

    @Test
    void trustsTheAuthoritiesCurrentlyInTheFile() throws Exception {
        PemFiles files = ca.files("n1");
        ReloadingTls tls = ReloadingTls.open(files);
        X509Certificate[] stranger = {
            Pem.certificates(Files.readString(another.files("n3").certificate()))
                    .get(0)
        };
        MutualTls managers = tls.managers();
        assertThatThrownBy(() -> managers.trust().checkClientTrusted(stranger, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("the certificate of CN=n3, issued by")
                .hasMessageContaining("is not signed by a CA in");

        Files.writeString(files.caCerts(), Files.readString(files.caCerts()) + Files.readString(another.caCerts()));
        checkTwice(tls);

        assertThatCode(() -> managers.trust().checkClientTrusted(stranger, "UNKNOWN"))
                .doesNotThrowAnyException();
    }

    /** A handshake requests the certificate and then the key. A reload in between must not mix two key pairs. */
    @Test
    void keepsTheKeyPairOfAHandshakeInProgress() throws IOException {
        ReloadingTls tls = ReloadingTls.open(ca.files("n1"));
        MutualTls managers = tls.managers();
        String begun = managers.keys().chooseEngineServerAlias("EC", null, null);
        X509Certificate before = tls.certificate();

        ca.sign(30, "n1");
        checkTwice(tls);
        String next = managers.keys().chooseEngineClientAlias(new String[] {"RSA", "EC"}, null, null);

        assertThat(next).isNotEqualTo(begun);
        assertThat(managers.keys().getCertificateChain(begun)).containsExactly(before);
        assertThat(managers.keys().getPrivateKey(begun))
                .isNotEqualTo(managers.keys().getPrivateKey(next));
        assertThat(managers.keys().getCertificateChain(next)).containsExactly(tls.certificate());
    }

    private static void checkTwice(ReloadingTls tls) {
        tls.check();
        tls.check();
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }
}
