package dev.quorumgate.common.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A certificate chain and its private key.
 *
 * <p>The JDK requests a certificate and its key separately, so the key manager keeps the previous pair.
 *
 * @param chain the certificates, leaf first
 */
public record Credentials(List<X509Certificate> chain, PrivateKey key) {
    private static final Map<String, String> SIGNATURE_ALGORITHMS = Map.of(
            "RSA", "SHA256withRSA",
            "EC", "SHA256withECDSA",
            "EdDSA", "EdDSA");

    public Credentials {
        chain = List.copyOf(chain);
    }

    /**
     * Creates credentials after checking that the key matches the leaf certificate.
     *
     * @throws InvalidPemException if the key belongs to another certificate
     */
    public static Credentials of(List<X509Certificate> chain, PrivateKey key) throws InvalidPemException {
        if (!isMatchingKey(chain.get(0), key)) {
            boolean isReversed = isMatchingKey(chain.get(chain.size() - 1), key);
            throw new InvalidPemException("the private key does not belong to the certificate for "
                    + chain.get(0).getSubjectX500Principal()
                    + (isReversed
                            ? "; reverse the chain, so that the leaf certificate comes first"
                            : "; use the matching key"));
        }
        return new Credentials(chain, key);
    }

    /** Returns a new key manager that presents these credentials. */
    public X509ExtendedKeyManager newKeyManager() {
        AdvancedTlsX509KeyManager manager = new AdvancedTlsX509KeyManager();
        installIn(manager);
        return manager;
    }

    /**
     * Makes the key manager present these credentials in new handshakes. Handshakes in progress keep the previous
     * certificate and key.
     */
    void installIn(AdvancedTlsX509KeyManager manager) {
        manager.updateIdentityCredentials(chain.toArray(X509Certificate[]::new), key);
    }

    /** Returns whether the private key matches the certificate's public key. */
    public static boolean isMatchingKey(X509Certificate certificate, PrivateKey key) {
        String algorithm = SIGNATURE_ALGORITHMS.get(key.getAlgorithm());
        if (algorithm == null) {
            return certificate.getPublicKey().getAlgorithm().equals(key.getAlgorithm());
        }
        try {
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(key);
            signer.update((byte) 1);
            byte[] signature = signer.sign();
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(certificate.getPublicKey());
            verifier.update((byte) 1);
            return verifier.verify(signature);
        } catch (GeneralSecurityException e) {
            return false; // the keys use different algorithms
        }
    }

    @Override
    public String toString() {
        return "Credentials[" + chain.get(0).getSubjectX500Principal() + "]";
    }
}
