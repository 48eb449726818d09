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

/** Directories made and deleted as a whole. */
public final class Directories {
    private Directories() {}

    public static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a directory with all that is in it, if it exists. */
    public static void delete(Path directory) {
        // A process that has just stopped may still create or delete a file meanwhile.
        Waiting.until(directory + " is gone", () -> {
            try (Stream<Path> files = Files.walk(directory)) {
                List<Path> deepestFirst =
                        files.sorted(Comparator.reverseOrder()).toList();
                for (Path each : deepestFirst) {
                    Files.deleteIfExists(each);
                }
            } catch (NoSuchFileException | UncheckedIOException | DirectoryNotEmptyException e) {
                return !Files.exists(directory);
            }
            return true;
        });
    }

    /** Unmounts the disks that an interrupted test has left in its directory, which could not be deleted otherwise. */
    static void unmountBelow(Path directory) {
        Path mounts = Path.of("/proc/mounts");
        if (!Files.exists(directory) || !Files.exists(mounts)) {
            return;
        }
        try {
            for (String mount : Files.readAllLines(mounts)) {
                String place = mount.split(" ", -1)[1];
                if (place.startsWith(directory + "/")) {
                    Shell.require(List.of("umount", place));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes all that is in a directory, which may be where a disk is mounted. */
    public static void empty(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            children.toList().forEach(Directories::delete);
        }
    }

    /** All files below a directory that a running node uses, without those that it deletes or renames meanwhile. */
    public static List<Path> filesBelow(Path directory) throws IOException {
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
