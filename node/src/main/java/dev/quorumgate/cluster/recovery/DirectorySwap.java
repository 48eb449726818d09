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
 * Replaces a data directory with a new directory, and archives the original next to it, unchanged. If the directory
 * cannot be moved, as with the root of a volume, its contents are replaced instead, and the archive is a subdirectory.
 */
final class DirectorySwap {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String COPY = ".before-recovery-";

    private final Path directory;

    /** The directory that contains both the archived original and the staged replacement. */
    private final Path parent;

    private final Instant now;

    /** Prepares to swap an existing directory. If the path is a symbolic link, its target is swapped. */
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

    /** Returns the path to which the original directory will be moved. */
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

    /** Returns the original directory that the latest swap of {@code directory} archived, if any. */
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

    /** Throws if the directory archived by an earlier recovery still exists. */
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

    /** Swaps the directories. On failure, the original stays in place. */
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

    /**
     * Swaps the contents of a directory that cannot be moved. The steps are ordered so that the directory looks neither
     * empty nor complete until the end, which keeps a node from starting after an interrupted swap.
     */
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

    /** Makes the swap durable by syncing the parent directory. */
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
