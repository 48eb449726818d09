package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.CertificateChain;
import dev.quorumgate.common.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The certificate directory of one node or operator, inside the CA directory. A renewal keeps the key, so a running
 * node can use any mix of old and new files while they are being copied.
 */
record SubjectDirectory(String name, Path path) {
    static SubjectDirectory of(Path parent, String name) {
        return new SubjectDirectory(name, parent.resolve(name));
    }

    static List<SubjectDirectory> listAll(Path parent) throws IOException {
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.sorted()
                    .map(each -> of(parent, String.valueOf(each.getFileName())))
                    .filter(SubjectDirectory::hasCertificate)
                    .toList();
        }
    }

    boolean hasCertificate() {
        return Files.exists(pemFiles().certificate());
    }

    X509Certificate readCertificate() throws IOException {
        return PemFiles.readCertificates(pemFiles().certificate()).get(0);
    }

    /** Returns the intermediate certificates on the path to one of the given CAs. */
    List<X509Certificate> readIntermediates(List<X509Certificate> caCerts) throws IOException {
        List<X509Certificate> chain = CertificateChain.of(
                        PemFiles.readCertificates(pemFiles().certificate()), caCerts)
                .certificates();
        return chain.subList(1, chain.size());
    }

    /**
     * Creates the key and certificate if they are missing. An existing certificate is kept if it is valid and has all
     * requested names; otherwise it is reissued with both its old names and the requested names.
     */
    CertificateStatus issueCertificate(CertificateAuthority ca, CertificateSubject requested, Instant notAfter)
            throws IOException, GeneralSecurityException {
        if (!hasCertificate()) {
            return createKeyAndCertificate(ca, requested, notAfter);
        }
        X509Certificate oldCert = readCertificate();
        CertificateSubject oldSubject = CertificateSubject.of(name, oldCert);
        if (oldSubject.role() != requested.role()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + path + "' belongs to the " + oldSubject.role().displayName()
                            + " of that name; use another name, or delete the directory");
        }
        CertificateSubject subject = oldSubject.withAlternativeNames(requested.alternativeNames());
        if (!Files.exists(pemFiles().key())) {
            return createKeyAndCertificate(ca, subject, notAfter);
        }
        PemFiles.readCredentials(pemFiles().certificate(), pemFiles().key()); // fails if the key does not match
        boolean isCurrent = subject.equals(oldSubject)
                && ca.hasSigned(oldCert)
                && oldCert.getNotAfter().toInstant().isAfter(Instant.now());
        writeCertificates(ca, isCurrent ? oldCert : ca.sign(subject, oldCert.getPublicKey(), notAfter));
        return isCurrent ? CertificateStatus.UNCHANGED : CertificateStatus.RENEWED;
    }

    /**
     * Renews the certificate without reading the subject's private key, which may have been moved to the subject's
     * machine.
     */
    void renewCertificate(CertificateAuthority ca, Instant notAfter) throws IOException, GeneralSecurityException {
        X509Certificate oldCert = readCertificate();
        writeCertificates(ca, ca.sign(CertificateSubject.of(name, oldCert), oldCert.getPublicKey(), notAfter));
    }

    private CertificateStatus createKeyAndCertificate(
            CertificateAuthority ca, CertificateSubject subject, Instant notAfter)
            throws IOException, GeneralSecurityException {
        if (Files.exists(pemFiles().key())) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + pemFiles().key()
                            + "' has no certificate next to it; restore the certificate, or delete the key");
        }
        KeyPair keys = CertificateBuilder.generateKeyPair();
        // Write the key last, so that an interrupted command can be retried.
        writeCertificates(ca, ca.sign(subject, keys.getPublic(), notAfter));
        PemFileWriter.createKeyFile(pemFiles().key(), keys.getPrivate());
        return CertificateStatus.CREATED;
    }

    private void writeCertificates(CertificateAuthority ca, X509Certificate certificate)
            throws IOException, CertificateException {
        PemFileWriter.writeCertificates(pemFiles().caCerts(), ca.trustedCerts());
        PemFileWriter.writeCertificates(pemFiles().certificate(), List.of(certificate));
    }

    private PemFiles pemFiles() {
        return PemFiles.inDirectory(path);
    }
}
