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
     * Replaces or creates a file. When this method returns, the new content is on disk. After a failure or a crash, the
     * file has the complete old or new content.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        Files.write(next, content);
        sync(next);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        sync(file.resolveSibling("."));
    }

    /** Writes a directory and everything below it through to the disk. */
    public static void syncAll(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> found = Files.walk(directory)) {
            all = found.toList();
        }
        for (Path each : all) {
            sync(each);
        }
    }

    /** Writes the content of a file, or the names in a directory, through to the disk. */
    public static void sync(Path fileOrDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
            channel.force(true);
        }
    }
}
