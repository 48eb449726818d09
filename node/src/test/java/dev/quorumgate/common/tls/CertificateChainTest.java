package dev.quorumgate.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.LogCapture;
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
        root = DatedCertificate.createRoot("root");
    }

    @Test
    void usesAndLogsEarlierExpiryOfIntermediate() throws Exception {
        DatedCertificate intermediate = root.issue("intermediate", 3);

        try (LogCapture logs = LogCapture.open()) {
            assertThat(loadChainExpiry(intermediate.issue("leaf", 300), intermediate))
                    .isEqualTo(intermediate.expiry());
            assertThat(logs.events().toString()).contains(intermediate.expiry() + " (CN=intermediate)");
        }
    }

    @Test
    void ignoresExpiredCertificatesThatNoPeerNeeds() throws Exception {
        DatedCertificate intermediate = root.issue("intermediate", 500);
        DatedCertificate leaf = intermediate.issue("leaf", 300);
        DatedCertificate oldRoot = DatedCertificate.createRoot("old root");

        assertThat(List.of(
                        loadChainExpiry(leaf, intermediate, oldRoot.reissue(root, -1)),
                        loadChainExpiry(leaf, root.reissue(intermediate, -1), intermediate),
                        loadChainExpiry(leaf, intermediate, oldRoot.issue("unrelated", -1)),
                        loadChainExpiry(leaf, intermediate, root.reissue(root, -1))))
                .containsOnly(leaf.expiry());
    }

    @Test
    void prefersIntermediateSignedByTrustedCa() throws Exception {
        DatedCertificate intermediate = root.issue("intermediate", 3);
        DatedCertificate untrusted = DatedCertificate.createRoot("other").reissue(intermediate, 500);

        assertThat(loadChainExpiry(intermediate.issue("leaf", 300), untrusted, intermediate))
                .isEqualTo(intermediate.expiry());
    }

    @Test
    void usesCrossCertificateExpiryIfOnlyOldRootIsTrusted() throws Exception {
        DatedCertificate newRoot = DatedCertificate.createRoot("new root");
        DatedCertificate cross = root.reissue(newRoot, 3);

        assertThat(loadChainExpiry(newRoot.issue("leaf", 300), cross, newRoot)).isEqualTo(cross.expiry());
    }

    @Test
    void rejectsReversedChainWithHint() throws Exception {
        DatedCertificate leaf = root.issue("leaf", 30);

        assertThatThrownBy(() -> Credentials.of(
                        List.of(root.certificate(), leaf.certificate()),
                        leaf.keys().getPrivate()))
                .hasMessageContaining("reverse the chain");
    }

    @Test
    void chainBuildingTerminatesForMutuallySignedCas() throws Exception {
        DatedCertificate other = root.issue("other", 10);
        List<X509Certificate> chain = Stream.of(root.issue("leaf", 30), other.reissue(root, 20), other)
                .map(DatedCertificate::certificate)
                .toList();

        assertThat(CertificateChain.of(chain, List.of()).certificates()).isEqualTo(chain);
    }

    @Tag("slow")
    @Test
    void loadsFutureDatedChainOnceValid() throws Exception {
        try (ReloadingTls tls =
                ReloadingTls.open(root.writePemFiles(directory, root.issue("old", 30)), AllowedNames.ANY)) {
            DatedCertificate early = root.issueValidFrom("early", Instant.now().plusSeconds(4));
            DatedCertificate leaf = early.issue("new", 30);
            root.writePemFiles(directory, leaf, early);
            tls.pollFiles();
            tls.pollFiles();
            assertThat(tls.reloadError().orElseThrow()).contains("CN=early is not valid before");

            tls.startWatching();

            await().until(() -> tls.reloadError().isEmpty());
            assertThat(tls.certificate()).isEqualTo(leaf.certificate());
        }
    }

    @Tag("slow")
    @Test
    void startupWaitsOnlyIfCertificateBecomesValidSoon() throws Exception {
        DatedCertificate soon = root.issueValidFrom("soon", Instant.now().plusSeconds(2));

        assertThat(loadChainExpiry(soon)).isEqualTo(soon.expiry());
        assertThatThrownBy(() -> loadChainExpiry(
                        root.issueValidFrom("later", Instant.now().plusSeconds(3600))))
                .hasMessageContaining("CN=later is not valid before");
    }

    private Instant loadChainExpiry(DatedCertificate... chain) throws Exception {
        try (ReloadingTls tls = ReloadingTls.open(root.writePemFiles(directory, chain), AllowedNames.ANY)) {
            return tls.expiry();
        }
    }
}
