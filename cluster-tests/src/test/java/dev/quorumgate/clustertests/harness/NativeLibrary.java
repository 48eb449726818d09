package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Unpacks RocksDB's 17 MB native library once for all test nodes, because unpacking adds 20 % to a node's startup time.
 * Nodes that tests start from packages and images still unpack the library themselves.
 */
final class NativeLibrary {
    private static @Nullable String option;

    private NativeLibrary() {}

    /** Returns the JVM option that puts the unpacked library on the library path. */
    static synchronized String jvmOption() {
        if (option == null) {
            option = "-Djava.library.path=" + unpack();
        }
        return option;
    }

    private static Path unpack() {
        Path directory = Build.target().resolve("native");
        String name = Environment.getJniLibraryFileName("rocksdb");
        Directories.create(directory);
        try (InputStream library = Objects.requireNonNull(RocksDB.class.getResourceAsStream("/" + name), name)) {
            Files.copy(library, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return directory;
    }
}
