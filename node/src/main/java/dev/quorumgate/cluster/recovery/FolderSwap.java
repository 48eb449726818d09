package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.folder.DurableFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Replaces a data folder by a new one, and keeps the old one next to it, unchanged. */
final class FolderSwap {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String COPY = ".before-recovery-";

    private final Path folder;
    private final Path parent;
    private final Instant now;

    /** Prepares the exchange of an existing folder. If it is a link, its target is exchanged. */
    FolderSwap(Path folder, Instant now) throws IOException {
        this.folder = folder.toRealPath();
        Path above = this.folder.getParent();
        this.parent = above == null ? this.folder : above;
        this.now = now;
    }

    Path folder() {
        return folder;
    }

    /** Returns the path to which the folder will be moved. */
    Path copy() {
        return beside(COPY + TIME.format(now));
    }

    /** Returns the path where the new folder must be created. */
    Path prepared() {
        return beside(".recovering");
    }

    Path beside(String suffix) {
        return folder.resolveSibling(folder.getFileName() + suffix);
    }

    /** Returns the old folder that was moved aside when {@code folder} was last exchanged, if there is one. */
    static Optional<Path> copyOf(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().normalize().getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            return Optional.empty();
        }
        try (Stream<Path> siblings = Files.list(parent)) {
            return siblings.filter(each -> each.getFileName().toString().startsWith(folder.getFileName() + COPY))
                    .max(Comparator.naturalOrder());
        }
    }

    /** Refuses an exchange that was done before. */
    void requireFirst() throws IOException {
        Optional<Path> before = copyOf(folder);
        if (before.isPresent()) {
            throw new RefusedForSafetyException("'" + folder + "' was recovered before: there is '" + before.get()
                    + "'. To repeat the recovery, replace the folder by that copy");
        }
    }

    /**
     * Checks in advance whether the exchange is possible.
     *
     * @throws RefusedForSafetyException if the folder cannot be moved
     */
    void requirePossible() throws IOException {
        if (folder.equals(parent) || !deviceOf(folder).equals(deviceOf(parent))) {
            throw cannotBeMoved("it is the root of a disk");
        }
        if (!Files.isWritable(parent)) {
            throw cannotBeMoved("user '" + System.getProperty("user.name") + "' cannot write to '" + parent + "'");
        }
    }

    /** Exchanges the folders, or leaves the old one in its place. */
    void run() throws IOException {
        try {
            Files.move(folder, copy(), StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            throw cannotBeMoved(FileFailure.describe(e));
        }
        try {
            Files.move(prepared(), folder, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | RuntimeException | Error e) {
            Files.move(copy(), folder, StandardCopyOption.ATOMIC_MOVE);
            throw e;
        }
    }

    /** Syncs the exchange to disk. */
    void sync() throws IOException {
        DurableFile.sync(parent);
    }

    private static Object deviceOf(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    private RefusedForSafetyException cannotBeMoved(String why) {
        return new RefusedForSafetyException("'" + folder + "' cannot be moved aside: " + why
                + ". Copy it to another disk (cp -a) and recover the copy; then move the content of '" + folder
                + "' away, and restore the file .recovered.qgb next to the copy to it: quorumgate backup restore");
    }
}
