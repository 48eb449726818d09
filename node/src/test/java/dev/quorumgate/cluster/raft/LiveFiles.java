package dev.quorumgate.cluster.raft;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.TreeMap;

/** Lists the files in a directory while a running node concurrently writes, renames and deletes them. */
public final class LiveFiles {
    private LiveFiles() {}

    record FileInfo(long size, FileTime modifiedTime) {}

    /**
     * Returns the size and modification time of each file below the directory, skipping files that are deleted during
     * the scan.
     */
    public static Map<Path, FileInfo> list(Path directory) throws IOException {
        Map<Path, FileInfo> files = new TreeMap<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.put(file, new FileInfo(attributes.size(), attributes.lastModifiedTime()));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return files;
    }
}
