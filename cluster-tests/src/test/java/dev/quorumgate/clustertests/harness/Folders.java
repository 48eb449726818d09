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

/** Folders made and deleted as a whole. */
public final class Folders {
    private Folders() {}

    public static void create(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a folder with all that is in it, if it exists. */
    public static void delete(Path folder) {
        // A process that has just stopped may still create or delete a file meanwhile.
        Waiting.until(folder + " is gone", () -> {
            try (Stream<Path> files = Files.walk(folder)) {
                List<Path> deepestFirst =
                        files.sorted(Comparator.reverseOrder()).toList();
                for (Path each : deepestFirst) {
                    Files.deleteIfExists(each);
                }
            } catch (NoSuchFileException | UncheckedIOException | DirectoryNotEmptyException e) {
                return !Files.exists(folder);
            }
            return true;
        });
    }

    /** Unmounts the disks that an interrupted test has left in its folder, which could not be deleted otherwise. */
    static void unmountBelow(Path folder) {
        Path mounts = Path.of("/proc/mounts");
        if (!Files.exists(folder) || !Files.exists(mounts)) {
            return;
        }
        try {
            for (String mount : Files.readAllLines(mounts)) {
                String place = mount.split(" ", -1)[1];
                if (place.startsWith(folder + "/")) {
                    Shell.require(List.of("umount", place));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes all that is in a folder, which may be where a disk is mounted. */
    public static void empty(Path folder) throws IOException {
        try (Stream<Path> children = Files.list(folder)) {
            children.toList().forEach(Folders::delete);
        }
    }

    /** All files below a folder that a running node uses, without those that it deletes or renames meanwhile. */
    public static List<Path> filesBelow(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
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
