package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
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
    static SubjectDirectory in(Path parent, String name) {
        return new SubjectDirectory(name, parent.resolve(name));
    }

    static List<SubjectDirectory> allIn(Path parent) throws IOException {
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.sorted()
                    .map(each -> in(parent, String.valueOf(each.getFileName())))
                    .filter(SubjectDirectory::hasCertificate)
                    .toList();
        }
    }

    boolean hasCertificate() {
        return Files.exists(files().certificate());
    }

    X509Certificate certificate() throws IOException {
        return PemFiles.certificates(files().certificate()).get(0);
    }

    /**
     * Creates the key and certificate if they are missing. An existing certificate is kept if it is valid and has all
     * requested names; otherwise it is reissued with both its old names and the requested names.
     */
    CertificateStatus issue(CertificateAuthority ca, CertificateSubject wanted, Instant end)
            throws IOException, GeneralSecurityException {
        if (!hasCertificate()) {
            return create(ca, wanted, end);
        }
        X509Certificate old = certificate();
        CertificateSubject before = CertificateSubject.of(name, old);
        if (before.role() != wanted.role()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + path + "' belongs to the " + before.role().word()
                            + " of that name; use another name, or delete the directory");
        }
        CertificateSubject subject = before.with(wanted.alternativeNames());
        if (!Files.exists(files().key())) {
            return create(ca, subject, end);
        }
        PemFiles.credentials(files().certificate(), files().key()); // fails if the key does not match
        boolean isCurrent = subject.equals(before)
                && ca.hasSigned(old)
                && old.getNotAfter().toInstant().isAfter(Instant.now());
        write(ca, isCurrent ? old : ca.sign(subject, old.getPublicKey(), end));
        return isCurrent ? CertificateStatus.UNCHANGED : CertificateStatus.RENEWED;
    }

    /**
     * Renews the certificate without reading the subject's private key, which may have been moved to the subject's
     * machine.
     */
    void renew(CertificateAuthority ca, Instant end) throws IOException, GeneralSecurityException {
        X509Certificate old = certificate();
        write(ca, ca.sign(CertificateSubject.of(name, old), old.getPublicKey(), end));
    }

    private CertificateStatus create(CertificateAuthority ca, CertificateSubject subject, Instant end)
            throws IOException, GeneralSecurityException {
        if (Files.exists(files().key())) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + files().key()
                            + "' has no certificate next to it; restore the certificate, or delete the key");
        }
        KeyPair keys = CertificateBuilder.newKeys();
        // Write the key last, so that an interrupted command can be retried.
        write(ca, ca.sign(subject, keys.getPublic(), end));
        PemOutput.createKey(files().key(), keys.getPrivate());
        return CertificateStatus.CREATED;
    }

    private void write(CertificateAuthority ca, X509Certificate certificate) throws IOException, CertificateException {
        PemOutput.writeCertificates(files().caCerts(), ca.trusted());
        PemOutput.writeCertificates(files().certificate(), List.of(certificate));
    }

    private PemFiles files() {
        return PemFiles.in(path);
    }
}
