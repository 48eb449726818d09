package dev.quorumgate.common.tls;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A test certificate and its key pair, for building chains whose validity periods are exact to the second. */
public record DatedCertificate(X509Certificate certificate, KeyPair keys) {
    public static DatedCertificate createRoot(String name) throws Exception {
        KeyPair keys = newKeys();
        X500Principal subject = new X500Principal("CN=" + name);
        return sign(subject, keys, subject, keys, daysFromNow(-100), daysFromNow(1000));
    }

    /** Issues a certificate that expires in {@code days} days. A negative value gives an expired certificate. */
    public DatedCertificate issue(String name, int days) throws Exception {
        return sign(subject(), keys, new X500Principal("CN=" + name), newKeys(), daysFromNow(-100), daysFromNow(days));
    }

    public DatedCertificate issueValidFrom(String name, Instant start) throws Exception {
        return sign(subject(), keys, new X500Principal("CN=" + name), newKeys(), start, daysFromNow(300));
    }

    /** Signs the name and the key of another certificate, as for a renewal or a cross-certificate. */
    public DatedCertificate reissue(DatedCertificate other, int days) throws Exception {
        return sign(subject(), keys, other.subject(), other.keys, daysFromNow(-100), daysFromNow(days));
    }

    public Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    /** Writes {@code tls.crt}, {@code tls.key} and {@code ca.crt}, with this certificate as the CA. */
    public PemFiles writePemFiles(Path directory, DatedCertificate... chain) throws Exception {
        StringBuilder chainPem = new StringBuilder();
        for (DatedCertificate link : chain) {
            chainPem.append(encodePem("CERTIFICATE", link.certificate.getEncoded()));
        }
        return new PemFiles(
                Files.writeString(directory.resolve("tls.crt"), chainPem),
                Files.writeString(
                        directory.resolve("tls.key"),
                        encodePem("PRIVATE KEY", chain[0].keys.getPrivate().getEncoded())),
                Files.writeString(directory.resolve("ca.crt"), encodePem("CERTIFICATE", certificate.getEncoded())));
    }

    private X500Principal subject() {
        return certificate.getSubjectX500Principal();
    }

    private static DatedCertificate sign(
            X500Principal issuer, KeyPair issuerKeys, X500Principal subject, KeyPair keys, Instant start, Instant end)
            throws Exception {
        X509CertificateHolder signed = new JcaX509v3CertificateBuilder(
                        issuer,
                        BigInteger.valueOf(end.toEpochMilli()),
                        Date.from(start),
                        Date.from(end),
                        subject,
                        keys.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKeys.getPrivate()));
        return new DatedCertificate(new JcaX509CertificateConverter().getCertificate(signed), keys);
    }

    private static KeyPair newKeys() throws Exception {
        return KeyPairGenerator.getInstance("EC").generateKeyPair();
    }

    private static Instant daysFromNow(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    private static String encodePem(String type, byte[] der) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + type
                + "-----\n";
    }
}
