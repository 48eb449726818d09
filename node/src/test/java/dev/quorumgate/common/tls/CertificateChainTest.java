package dev.quorumgate.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.Logs;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a certificate chain is valid exactly while all the certificates that peers need to verify it are valid.
 */
class CertificateChainTest {
    @TempDir
    Path directory;

    private DatedCertificate root;

    @BeforeEach
    void createRoot() throws Exception {
        root = DatedCertificate.root("root");
    }

    @Test
    void expiresWithItsIntermediateAndNamesIt() throws Exception {
        DatedCertificate intermediate = root.issue("intermediate", 3);

        try (Logs logs = Logs.open()) {
            assertThat(expiry(intermediate.issue("leaf", 300), intermediate)).isEqualTo(intermediate.expiry());
            assertThat(logs.events().toString()).contains(intermediate.expiry() + " (CN=intermediate)");
        }
    }

    @Test
    void ignoresExpiredCertificatesThatNoPeerNeeds() throws Exception {
        DatedCertificate intermediate = root.issue("intermediate", 500);
        DatedCertificate leaf = intermediate.issue("leaf", 300);
        DatedCertificate oldRoot = DatedCertificate.root("old root");

        assertThat(List.of(
                        expiry(leaf, intermediate, oldRoot.reissue(root, -1)),
                        expiry(leaf, root.reissue(intermediate, -1), intermediate),
                        expiry(leaf, intermediate, oldRoot.issue("unrelated", -1)),
                        expiry(leaf, intermediate, root.reissue(root, -1))))
                .containsOnly(leaf.expiry());
    }

    @Test
    void prefersTheIntermediateOfTheTrustedCa() throws Exception {
        DatedCertificate intermediate = root.issue("intermediate", 3);
        DatedCertificate untrusted = DatedCertificate.root("other").reissue(intermediate, 500);

        assertThat(expiry(intermediate.issue("leaf", 300), untrusted, intermediate))
                .isEqualTo(intermediate.expiry());
    }

    @Test
    void countsACrossCertificateWhileOnlyTheOldRootIsTrusted() throws Exception {
        DatedCertificate newRoot = DatedCertificate.root("new root");
        DatedCertificate cross = root.reissue(newRoot, 3);

        assertThat(expiry(newRoot.issue("leaf", 300), cross, newRoot)).isEqualTo(cross.expiry());
    }

    @Test
    void explainsAReversedChain() throws Exception {
        DatedCertificate leaf = root.issue("leaf", 30);

        assertThatThrownBy(() -> Credentials.of(
                        List.of(root.certificate(), leaf.certificate()),
                        leaf.keys().getPrivate()))
                .hasMessageContaining("reverse the chain");
    }

    @Test
    void endsAlthoughTwoCasHaveSignedEachOther() throws Exception {
        DatedCertificate other = root.issue("other", 10);
        List<X509Certificate> chain = Stream.of(root.issue("leaf", 30), other.reissue(root, 20), other)
                .map(DatedCertificate::certificate)
                .toList();

        assertThat(CertificateChain.of(chain, List.of()).certificates()).isEqualTo(chain);
    }

    @Tag("slow")
    @Test
    void loadsAnEarlyChainOnceItIsValid() throws Exception {
        try (ReloadingTls tls = ReloadingTls.open(root.write(directory, root.issue("old", 30)))) {
            DatedCertificate early = root.issueFrom("early", Instant.now().plusSeconds(4));
            DatedCertificate leaf = early.issue("new", 30);
            root.write(directory, leaf, early);
            tls.check();
            tls.check();
            assertThat(tls.problem().orElseThrow()).contains("CN=early is not valid before");

            tls.follow();

            await().until(() -> tls.problem().isEmpty());
            assertThat(tls.certificate()).isEqualTo(leaf.certificate());
        }
    }

    @Tag("slow")
    @Test
    void waitsAtStartupOnlyForACertificateThatIsAlmostValid() throws Exception {
        DatedCertificate soon = root.issueFrom("soon", Instant.now().plusSeconds(2));

        assertThat(expiry(soon)).isEqualTo(soon.expiry());
        assertThatThrownBy(() -> expiry(root.issueFrom("later", Instant.now().plusSeconds(3600))))
                .hasMessageContaining("CN=later is not valid before");
    }

    private Instant expiry(DatedCertificate... chain) throws Exception {
        try (ReloadingTls tls = ReloadingTls.open(root.write(directory, chain))) {
            return tls.expiry();
        }
    }
}
