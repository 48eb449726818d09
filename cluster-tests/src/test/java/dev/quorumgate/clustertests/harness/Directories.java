package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Creates, lists and deletes directory trees. */
public final class Directories {
    private Directories() {}

    public static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a directory recursively, if it exists. */
    public static void delete(Path directory) {
        // A process that has just been stopped may still create or delete files.
        Await.until(directory + " is gone", () -> {
            try (Stream<Path> files = Files.walk(directory)) {
                List<Path> deepestFirst =
                        files.sorted(Comparator.reverseOrder()).toList();
                for (Path path : deepestFirst) {
                    Files.deleteIfExists(path);
                }
            } catch (NoSuchFileException | UncheckedIOException | DirectoryNotEmptyException e) {
                return !Files.exists(directory);
            }
            return true;
        });
    }

    /**
     * Unmounts the file systems that an interrupted test left under the directory, so that the directory can be
     * deleted.
     */
    static void unmountBelow(Path directory) {
        Path mounts = Path.of("/proc/mounts");
        if (!Files.exists(directory) || !Files.exists(mounts)) {
            return;
        }
        try {
            for (String mount : Files.readAllLines(mounts)) {
                String mountPoint = mount.split(" ", -1)[1].replace("\\040", " ");
                if (mountPoint.startsWith(directory + "/")) {
                    Shell.runChecked(List.of("umount", mountPoint));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes a directory's contents but not the directory, which may be a mount point. */
    public static void deleteContents(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            children.toList().forEach(Directories::delete);
        }
    }

    /** Lists all files under a directory, skipping files that a running node deletes or renames concurrently. */
    public static List<Path> listRecursively(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.add(file);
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
