package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.Credentials;
import dev.quorumgate.common.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A certificate authority (CA), stored in a directory as {@code ca.crt} and {@code ca.key}. */
final class CertificateAuthority {
    static final String KEY_FILE = "ca.key";
    static final int VALIDITY_DAYS = 3650;

    private final Path directory;
    private final List<X509Certificate> trustedCerts;
    private final X509Certificate certificate;
    private final PrivateKey key;

    private CertificateAuthority(
            Path directory, List<X509Certificate> trustedCerts, X509Certificate certificate, PrivateKey key) {
        this.directory = directory;
        this.trustedCerts = trustedCerts;
        this.certificate = certificate;
        this.key = key;
    }

    /** Returns whether the directory contains a CA certificate or a CA key. */
    static boolean existsIn(Path directory) {
        return Stream.of(PemFiles.CA_CERTS, KEY_FILE)
                .anyMatch(name -> Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS));
    }

    static void requireExistsIn(Path directory) {
        if (Files.isDirectory(directory) && !Files.isExecutable(directory)) {
            throw new CliException(ExitCode.FAILED, "no permission to read the directory '" + directory + "'");
        }
        if (!existsIn(directory)) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "there is no CA in '" + directory
                            + "'; specify its directory with --dir, or create one with 'quorumgate tls init'");
        }
    }

    static CertificateAuthority create(Path directory, Instant notAfter) throws IOException, GeneralSecurityException {
        KeyPair keys = CertificateBuilder.generateKeyPair();
        X509Certificate certificate = CertificateBuilder.buildCa(keys, notAfter);
        PemFileWriter.createKeyFile(directory.resolve(KEY_FILE), keys.getPrivate());
        PemFileWriter.writeCertificates(directory.resolve(PemFiles.CA_CERTS), List.of(certificate));
        return open(directory);
    }

    static CertificateAuthority open(Path directory) throws IOException {
        requireExistsIn(directory);
        Path file = directory.resolve(PemFiles.CA_CERTS);
        List<X509Certificate> trustedCerts = PemFiles.readCertificates(file);
        PrivateKey key = PemFiles.readPrivateKey(directory.resolve(KEY_FILE));
        X509Certificate caCert = trustedCerts.stream()
                .filter(each -> each.getBasicConstraints() >= 0 && Credentials.isMatchingKey(each, key))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "'" + directory.resolve(KEY_FILE) + "' is not the key of a CA in '" + file + "'"));
        return new CertificateAuthority(directory, trustedCerts, caCert, key);
    }

    X509Certificate certificate() {
        return certificate;
    }

    /** Returns all certificates in {@code ca.crt}. The file contains two CAs during a CA rotation. */
    List<X509Certificate> trustedCerts() {
        return trustedCerts;
    }

    Instant notAfter() {
        return certificate.getNotAfter().toInstant();
    }

    /** Renews the CA certificate with the same name and key. Never shortens the validity period. */
    CertificateAuthority extendValidity(Instant notAfter) throws IOException, GeneralSecurityException {
        if (!hasSigned(certificate)) {
            throw new CliException(
                    ExitCode.REFUSED, "only its issuer can renew this CA: " + certificate.getIssuerX500Principal());
        }
        List<X509Certificate> certificates = new ArrayList<>(trustedCerts);
        certificates.set(
                certificates.indexOf(certificate),
                CertificateBuilder.renewCa(certificate, key, notAfter.isAfter(notAfter()) ? notAfter : notAfter()));
        PemFileWriter.writeCertificates(directory.resolve(PemFiles.CA_CERTS), certificates);
        return open(directory);
    }

    /** Issues a certificate that expires no later than the CA, so that certificate expiry alerts also cover the CA. */
    X509Certificate sign(CertificateSubject subject, PublicKey subjectKey, Instant notAfter)
            throws IOException, GeneralSecurityException {
        if (notAfter().isBefore(Instant.now())) {
            throw new CliException(
                    ExitCode.REFUSED, "the CA expired on " + notAfter() + "; run 'quorumgate tls renew --authority'");
        }
        return CertificateBuilder.buildLeaf(
                subject, subjectKey, notAfter.isBefore(notAfter()) ? notAfter : notAfter(), certificate, key);
    }

    boolean hasSigned(X509Certificate other) {
        try {
            other.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
