package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.AllowedNames;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Builds certificates. Bouncy Castle encodes them, and the JDK does the cryptography, so no security provider is added.
 */
final class CertificateBuilder {
    /** How far a new certificate is backdated, so that a machine whose clock is behind also accepts it. */
    private static final Duration BACKDATING = Duration.ofHours(1);

    private static final SecureRandom RANDOM = new SecureRandom();

    private CertificateBuilder() {}

    static KeyPair generateKeyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /**
     * Creates a self-signed CA certificate. The name has a random suffix, so that error messages show which CA signed a
     * certificate.
     */
    static X509Certificate buildCa(KeyPair keys, Instant notAfter) throws IOException, GeneralSecurityException {
        X500Name name = toX500Name(AllowedNames.OWN_CA_PREFIX + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        return sign(
                newBuilder(name, name, keys.getPublic(), notAfter)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                        .addExtension(
                                Extension.subjectKeyIdentifier,
                                false,
                                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic())),
                keys.getPrivate());
    }

    /** Reissues a CA certificate with a new expiry time. The old and new certificates verify the same signatures. */
    static X509Certificate renewCa(X509Certificate ca, PrivateKey key, Instant notAfter)
            throws IOException, GeneralSecurityException {
        X509CertificateHolder old = new JcaX509CertificateHolder(ca);
        X509v3CertificateBuilder builder = newBuilder(old.getSubject(), old.getSubject(), ca.getPublicKey(), notAfter);
        for (var id : old.getExtensions().getExtensionOIDs()) {
            builder.addExtension(old.getExtension(id));
        }
        return sign(builder, key);
    }

    static X509Certificate buildLeaf(
            CertificateSubject subject, PublicKey key, Instant notAfter, X509Certificate ca, PrivateKey caKey)
            throws IOException, GeneralSecurityException {
        X509CertificateHolder issuer = new JcaX509CertificateHolder(ca);
        KeyPurposeId[] usages = subject.role() == CertificateRole.NODE
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
        X509v3CertificateBuilder builder = newBuilder(issuer.getSubject(), toX500Name(subject.name()), key, notAfter)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages));
        SubjectKeyIdentifier issuerId = SubjectKeyIdentifier.fromExtensions(issuer.getExtensions());
        if (issuerId != null) {
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(issuerId.getKeyIdentifier()));
        }
        GeneralName[] names = subject.alternativeNames().stream()
                .map(CertificateBuilder::toGeneralName)
                .toArray(GeneralName[]::new);
        if (names.length > 0) {
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
        return sign(builder, caKey);
    }

    private static GeneralName toGeneralName(String name) {
        if (CertificateSubject.isIpAddress(name)) {
            return new GeneralName(GeneralName.iPAddress, name);
        }
        return new GeneralName(name.contains("@") ? GeneralName.rfc822Name : GeneralName.dNSName, name);
    }

    /**
     * Builds an X.500 name, truncating the common name if it is too long. Clients verify the host name against the
     * subject alternative names instead.
     */
    private static X500Name toX500Name(String name) {
        return new X500NameBuilder()
                .addRDN(BCStyle.CN, name.substring(0, Math.min(name.length(), CertificateSubject.COMMON_NAME_MAX)))
                .build();
    }

    private static X509v3CertificateBuilder newBuilder(
            X500Name issuer, X500Name subject, PublicKey key, Instant notAfter) {
        BigInteger serial = new BigInteger(127, RANDOM).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                issuer, serial, Date.from(Instant.now().minus(BACKDATING)), Date.from(notAfter), subject, key);
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key) throws CertificateException {
        String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (OperatorCreationException e) {
            throw new CliException(ExitCode.FAILED, "the CA key must be an EC or RSA key: " + e.getMessage());
        }
    }
}
