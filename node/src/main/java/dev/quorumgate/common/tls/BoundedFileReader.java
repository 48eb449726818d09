package dev.quorumgate.common.tls;

import com.google.common.hash.Hashing;
import dev.quorumgate.common.text.UnicodeText;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads configuration and PEM files, with a limit on their size. */
public final class BoundedFileReader {
    private static final int BYTES_MAX = 1 << 20;

    private BoundedFileReader() {}

    /**
     * Reads a text file of at most 1 MiB.
     *
     * @throws IOException if the file is unreadable, too large or not text; the message names the file and the reason
     */
    public static String readText(Path file) throws IOException {
        return readText(file, BYTES_MAX);
    }

    public static String readText(Path file, int bytesMax) throws IOException {
        return decode("file '" + file + "'", readBytes(file, bytesMax));
    }

    /** Reads text from a stream, which error messages call {@code name}. */
    public static String readText(String name, InputStream in, int bytesMax) throws IOException {
        return decode(name, readBytes(in, bytesMax));
    }

    private static String decode(String name, byte[] bytes) throws IOException {
        try {
            return UnicodeText.decode(bytes);
        } catch (CharacterCodingException e) {
            throw new IOException(name + " is not a text file: it contains bytes that are not UTF-8", e);
        } catch (CharConversionException e) {
            throw new IOException(name + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Reads at most 1 MiB from a stream, and fails if there is more. */
    public static byte[] readBytes(InputStream in) throws IOException {
        return readBytes(in, BYTES_MAX);
    }

    private static byte[] readBytes(InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new IOException("it has more than " + bytesMax + " bytes; is it the right file?");
        }
        return bytes;
    }

    private static byte[] readBytes(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return readBytes(in, bytesMax);
        } catch (NoSuchFileException e) {
            throw new IOException("file '" + file + "' does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "file '" + file + "' is not readable for the user " + System.getProperty("user.name")
                            + "; check the owner of the file and of its directory",
                    e);
        } catch (IOException e) {
            throw new IOException("file '" + file + "' cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns a string that changes when the file's content changes, or when the file becomes unreadable. */
    public static String fingerprint(Path file) {
        try {
            return Hashing.sha256().hashBytes(readBytes(file, BYTES_MAX)).toString();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
