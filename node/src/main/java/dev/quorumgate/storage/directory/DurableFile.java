package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Writes files so that they survive a full disk and a power failure. */
public final class DurableFile {
    private DurableFile() {}

    /**
     * Atomically replaces or creates a file, and syncs it to disk. After a failure or a crash, the file has either the
     * complete old content or the complete new content.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path tempFile = file.resolveSibling(file.getFileName() + ".next");
        Files.write(tempFile, content);
        sync(tempFile);
        Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        sync(file.resolveSibling("."));
    }

    /** Recursively syncs a directory and its content to disk. */
    public static void syncRecursively(Path directory) throws IOException {
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(directory)) {
            paths = walk.toList();
        }
        for (Path path : paths) {
            sync(path);
        }
    }

    /** Syncs a file's content, or a directory's entries, to disk. */
    public static void sync(Path fileOrDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
            channel.force(true);
        }
    }
}
