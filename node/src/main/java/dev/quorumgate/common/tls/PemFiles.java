package dev.quorumgate.common.tls;

import java.io.IOException;
import java.nio.file.Path;

/**
 * PEM files for mutual TLS: a certificate with its key, and the authorities that must have signed the certificates of
 * others.
 */
public record PemFiles(Path certificate, Path key, Path authorities) {
    interface Reading<T> {
        T read(String pem) throws InvalidPemException;
    }

    /**
     * @throws IOException if a file is unreadable, or the key does not match
     */
    static Credentials credentials(Path certificate, Path key) throws IOException {
        try {
            return Credentials.of(read(certificate, Pem::certificates), read(key, Pem::privateKey));
        } catch (InvalidPemException e) {
            throw new IOException("file '" + key + "': " + e.getMessage(), e);
        }
    }

    static <T> T read(Path file, Reading<T> reading) throws IOException {
        try {
            return reading.read(SmallFile.text(file));
        } catch (InvalidPemException e) {
            throw new IOException("file '" + file + "' " + e.getMessage(), e);
        }
    }
}
