package dev.quorumgate.storage.rocks;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates a disposable copy of a RocksDB checkpoint, which a node can open and write to. */
public final class WorkingCopy {
    private static final String TABLE_SUFFIX = ".sst";
    /** The suffix of the checksum file that Ratis adds for each file in a received snapshot. */
    private static final String DIGEST_SUFFIX = ".md5";

    private WorkingCopy() {}

    /**
     * Replaces the target directory with a copy of the checkpoint, or with an empty directory if there is no
     * checkpoint.
     */
    public static void create(Optional<Path> checkpoint, Path target) throws IOException {
        deleteRecursively(target);
        Files.createDirectories(target);
        if (checkpoint.isEmpty()) {
            return;
        }
        for (Path file : listFiles(checkpoint.get())) {
            String name = file.getFileName().toString();
            if (name.endsWith(TABLE_SUFFIX)) {
                linkOrCopy(file, target.resolve(name)); // SST files are immutable
            } else if (!name.endsWith(DIGEST_SUFFIX)) {
                Files.copy(file, target.resolve(name)); // RocksDB modifies these files
            }
        }
    }

    /**
     * Hard-links a file, or copies it if linking fails. The Raft directory may be on another disk, and some file
     * systems have no hard links.
     */
    private static void linkOrCopy(Path file, Path copy) throws IOException {
        try {
            Files.createLink(copy, file);
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.copy(file, copy);
        }
    }

    /** Deletes a directory and its content, if it exists. */
    public static void deleteRecursively(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private static List<Path> listFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
