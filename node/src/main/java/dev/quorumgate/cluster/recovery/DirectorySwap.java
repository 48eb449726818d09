package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a data directory by a new one, and keeps the old one next to it, unchanged. A directory that cannot be moved, such as the root of a
 * volume, gets new content instead, and keeps the old one inside.
 */
final class DirectorySwap {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String COPY = ".before-recovery-";

    private final Path directory;

    /** Where the old and the new directory are kept. */
    private final Path parent;

    private final Instant now;

    /** Prepares the exchange of an existing directory. If it is a link, its target is exchanged. */
    DirectorySwap(Path directory, Instant now) throws IOException {
        this.directory = directory.toRealPath();
        Path above = Objects.requireNonNullElse(this.directory.getParent(), this.directory);
        boolean isMovable = deviceOf(this.directory).equals(deviceOf(above)) && Files.isWritable(above);
        this.parent = isMovable ? above : this.directory;
        this.now = now;
    }

    Path directory() {
        return directory;
    }

    /** Returns the path to which the directory will be moved. */
    Path copy() {
        return beside(COPY + TIME.format(now));
    }

    /** Returns the path where the new directory must be created. */
    Path prepared() {
        return beside(".recovering");
    }

    Path beside(String suffix) {
        return parent.resolve(directory.getFileName() + suffix);
    }

    /** Returns the old directory that was moved aside when {@code directory} was last exchanged, if there is one. */
    static Optional<Path> copyOf(Path directory) throws IOException {
        return copyIn(directory.toAbsolutePath().normalize().getParent(), directory);
    }

    private static Optional<Path> copyIn(@Nullable Path parent, Path directory) throws IOException {
        if (parent == null || !Files.isDirectory(parent)) {
            return Optional.empty();
        }
        try (Stream<Path> siblings = Files.list(parent)) {
            return siblings.filter(each -> each.getFileName().toString().startsWith(directory.getFileName() + COPY))
                    .max(Comparator.naturalOrder());
        }
    }

    /** Refuses an exchange that was done before. */
    void requireFirst() throws IOException {
        Optional<Path> before = copyIn(parent, directory);
        if (before.isPresent() && Files.exists(DataLayout.raft(before.get()))) {
            throw new RefusedForSafetyException("'" + directory + "' was recovered before: there is '" + before.get()
                    + "'. To repeat the recovery, "
                    + (parent.equals(directory)
                            ? "put the content of that copy back"
                            : "replace the directory with that copy")
                    + ". For a new recovery, move that copy away");
        }
    }

    /** Exchanges the directories, or leaves the old one in its place. */
    void run() throws IOException {
        if (parent.equals(directory)) {
            exchangeContent();
            return;
        }
        try {
            Files.move(directory, copy(), StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            throw cannotBeMoved(FileFailure.describe(e));
        }
        try {
            Files.move(prepared(), directory, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | RuntimeException | Error e) {
            Files.move(copy(), directory, StandardCopyOption.ATOMIC_MOVE);
            throw e;
        }
    }

    /** In this order, the directory never looks empty or complete before the end. So a node refuses to start after an interruption. */
    private void exchangeContent() throws IOException {
        Files.createDirectory(copy());
        boolean isEmptied = false;
        try {
            Files.copy(DataLayout.identity(directory), DataLayout.identity(copy()), StandardCopyOption.COPY_ATTRIBUTES);
            moveContent(directory, copy());
            isEmptied = true;
            DurableFile.sync(copy());
            moveContent(prepared(), directory);
            Files.move(DataLayout.identity(prepared()), DataLayout.identity(directory), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (isEmptied) {
                moveContent(directory, prepared());
            }
            moveContent(copy(), directory);
            Files.deleteIfExists(DataLayout.identity(copy()));
            Files.delete(copy());
            throw cannotBeMoved(FileFailure.describe(e));
        }
        WorkingCopy.delete(prepared());
    }

    private static void moveContent(Path from, Path to) throws IOException {
        for (Path each : DataLayout.content(from)) {
            if (Files.exists(each)) {
                Files.move(each, to.resolve(from.relativize(each)), StandardCopyOption.ATOMIC_MOVE);
            }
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
        return new RefusedForSafetyException("'" + directory + "' cannot be moved aside: " + why
                + ". Copy it to another disk (cp -a) and recover the copy; then move the content of '" + directory
                + "' away, and restore the file .recovered.qgb next to the copy to it: quorumgate backup restore");
    }
}
