package dev.quorumgate.admin.cli.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Writes PEM files atomically, so that a reader never sees a partial file, even after a crash. */
final class PemFileWriter {
    private PemFileWriter() {}

    /** Writes a private key to a new file that only its owner can access. Fails if the file exists. */
    static void createKeyFile(Path file, PrivateKey key) throws IOException {
        writeAtomically(file, encode(key), "rw-------");
    }

    /** Creates or replaces a file that only its owner can access. */
    static void replacePrivateFile(Path file, String pem) throws IOException {
        writeAtomically(file, pem, "rw-------", StandardCopyOption.ATOMIC_MOVE);
    }

    static void writeCertificates(Path file, List<X509Certificate> certificates)
            throws IOException, CertificateException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(encode(certificate));
        }
        writeAtomically(file, text.toString(), "rw-r--r--", StandardCopyOption.ATOMIC_MOVE);
    }

    static String encode(PrivateKey key) throws IOException {
        return encodePem("PRIVATE KEY", key.getEncoded());
    }

    static String encode(X509Certificate certificate) throws IOException, CertificateException {
        return encodePem("CERTIFICATE", certificate.getEncoded());
    }

    private static String encodePem(String type, byte[] content) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, content));
        }
        return text.toString();
    }

    private static void writeAtomically(Path file, String text, String mode, CopyOption... options) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(directory)) {
            if (Files.exists(directory)) {
                throw new IOException("'" + directory + "' is not a directory");
            }
            Files.createDirectories(directory);
        }
        Path tempFile = Files.createTempFile(directory, ".", ".tmp"); // created with mode 0600
        try {
            Files.writeString(tempFile, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(tempFile, PosixFilePermissions.fromString(mode));
            Files.move(tempFile, file, options);
        } finally {
            Files.deleteIfExists(tempFile);
        }
    }
}
