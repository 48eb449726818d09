package dev.quorumgate.storage.folder;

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

    /** Writes a folder and everything below it through to the disk. */
    public static void syncAll(Path folder) throws IOException {
        List<Path> all;
        try (Stream<Path> found = Files.walk(folder)) {
            all = found.toList();
        }
        for (Path each : all) {
            sync(each);
        }
    }

    /** Writes the content of a file, or the names in a folder, through to the disk. */
    public static void sync(Path fileOrFolder) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrFolder)) {
            channel.force(true);
        }
    }
}
