package dev.quorumgate.storage.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library. The launcher usually provides the library on {@code java.library.path}; otherwise, it
 * is extracted from its JAR. RocksDB's default is to extract it to {@code java.io.tmpdir}, where each killed process
 * leaks 17 MB.
 */
final class NativeLibrary {
    private static final String FILE_PREFIX = "librocksdbjni";

    private static boolean loaded;

    private NativeLibrary() {}

    /**
     * Loads the native library once per process, and then deletes any copy extracted to the directory.
     *
     * @param directory a writable directory to extract the library to, if necessary
     */
    static synchronized void load(Path directory) throws IOException {
        if (loaded) {
            return;
        }
        try {
            loadFromDirectory(directory);
            RocksDB.loadLibrary();
        } catch (UnsatisfiedLinkError | RuntimeException e) {
            throw new IOException("cannot load the RocksDB native library: " + describeLoadFailure(directory, e), e);
        }
        loaded = true;
    }

    private static String describeLoadFailure(Path directory, Throwable failure) {
        if (RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb")) != null) {
            return failure.getMessage() + ". Either '" + directory + "' or '" + System.getProperty("java.io.tmpdir")
                    + "' must have free space and be mounted without noexec; the Java option -Djava.io.tmpdir sets another directory";
        }
        return Environment.isMuslLibc()
                ? "this package needs glibc, but this system has musl, as Alpine does; use the Docker image, or a Linux with glibc"
                : "this package is not for " + System.getProperty("os.name") + " on " + System.getProperty("os.arch")
                        + "; use the package for this platform, the Docker image, or scripts/quorumgate in a checkout";
    }

    private static void loadFromDirectory(Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (UnsatisfiedLinkError | IOException e) {
            // The directory is mounted noexec, or its disk is full. RocksDB's default location may still work.
        } finally {
            deleteExtractedLibrary(directory);
        }
    }

    private static void deleteExtractedLibrary(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith(FILE_PREFIX))
                    .toList()) {
                Files.delete(file);
            }
        }
    }
}
