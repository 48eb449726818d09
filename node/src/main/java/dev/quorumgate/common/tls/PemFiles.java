package dev.quorumgate.common.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The PEM files for mutual TLS: a certificate, its private key, and the CAs that must have signed the peers'
 * certificates.
 */
public record PemFiles(Path certificate, Path key, Path caCerts) {
    /** The name of the CA file in a certificate directory. */
    public static final String CA_CERTS = "ca.crt";

    private interface PemParser<T> {
        T parse(String pem) throws InvalidPemException;
    }

    /**
     * Returns the file paths in a directory created by {@code quorumgate tls}. A cert-manager Secret uses the same file
     * names.
     */
    public static PemFiles inDirectory(Path directory) {
        return new PemFiles(directory.resolve("tls.crt"), directory.resolve("tls.key"), directory.resolve(CA_CERTS));
    }

    public static List<X509Certificate> readCertificates(Path file) throws IOException {
        return read(file, Pem::parseCertificates);
    }

    public static PrivateKey readPrivateKey(Path file) throws IOException {
        return read(file, Pem::parsePrivateKey);
    }

    /**
     * Reads a certificate and its key.
     *
     * @throws IOException if a file is unreadable, or the key does not match
     */
    public static Credentials readCredentials(Path certificate, Path key) throws IOException {
        try {
            return Credentials.of(readCertificates(certificate), readPrivateKey(key));
        } catch (InvalidPemException e) {
            throw new IOException("file '" + key + "': " + e.getMessage(), e);
        }
    }

    private static <T> T read(Path file, PemParser<T> parser) throws IOException {
        try {
            return parser.parse(BoundedFileReader.readText(file));
        } catch (InvalidPemException e) {
            throw new IOException("file '" + file + "' " + e.getMessage(), e);
        }
    }
}
