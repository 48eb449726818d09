package dev.quorumgate.storage.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads the native library of RocksDB, which is inside its archive and must be a file to be loaded. RocksDB itself writes it to
 * {@code java.io.tmpdir} and deletes it at the end of the process, so each killed process leaves 17 MB.
 */
final class NativeLibrary {
    private static final String PREFIX = "librocksdbjni";

    private static boolean loaded;

    private NativeLibrary() {}

    /**
     * Loads the library from a file that is deleted right afterwards.
     *
     * @param folder a folder in which this process can write
     */
    static synchronized void load(Path folder) throws IOException {
        if (loaded) {
            return;
        }
        try {
            NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
        } catch (UnsatisfiedLinkError | IOException e) {
            // Files in that folder cannot be executed, or its disk is full. RocksDB's own choice may work.
        } finally {
            delete(folder);
        }
        RocksDB.loadLibrary();
        loaded = true;
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith(PREFIX))
                    .toList()) {
                Files.delete(file);
            }
        }
    }
}
