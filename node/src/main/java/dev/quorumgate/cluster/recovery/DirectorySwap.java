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
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String ARCHIVE_INFIX = ".before-recovery-";

    private final Path directory;

    /** The directory that contains both the archived original and the staged replacement. */
    private final Path parent;

    private final Instant now;

    /** Prepares to swap an existing directory. If the path is a symbolic link, its target is swapped. */
    DirectorySwap(Path directory, Instant now) throws IOException {
        this.directory = directory.toRealPath();
        Path realParent = Objects.requireNonNullElse(this.directory.getParent(), this.directory);
        boolean isMovable = deviceOf(this.directory).equals(deviceOf(realParent)) && Files.isWritable(realParent);
        this.parent = isMovable ? realParent : this.directory;
        this.now = now;
    }

    Path directory() {
        return directory;
    }

    /** Returns the path to which the original directory will be moved. */
    Path archivePath() {
        return pathWithSuffix(ARCHIVE_INFIX + TIMESTAMP_FORMAT.format(now));
    }

    /** Returns the path where the new directory must be created. */
    Path stagingPath() {
        return pathWithSuffix(".recovering");
    }

    Path pathWithSuffix(String suffix) {
        return parent.resolve(directory.getFileName() + suffix);
    }

    /** Returns the original directory that the latest swap of {@code directory} archived, if any. */
    static Optional<Path> findLatestArchive(Path directory) throws IOException {
        return findLatestArchiveIn(directory.toAbsolutePath().normalize().getParent(), directory);
    }

    private static Optional<Path> findLatestArchiveIn(@Nullable Path parent, Path directory) throws IOException {
        if (parent == null || !Files.isDirectory(parent)) {
            return Optional.empty();
        }
        try (Stream<Path> siblings = Files.list(parent)) {
            return siblings.filter(
                            each -> each.getFileName().toString().startsWith(directory.getFileName() + ARCHIVE_INFIX))
                    .max(Comparator.naturalOrder());
        }
    }

    /** Throws if the directory archived by an earlier recovery still exists. */
    void requireNoEarlierRecovery() throws IOException {
        Optional<Path> archive = findLatestArchiveIn(parent, directory);
        if (archive.isPresent() && Files.exists(DataLayout.raftDirectory(archive.get()))) {
            throw new RefusedForSafetyException("'" + directory + "' was recovered before: there is '" + archive.get()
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
            swapContents();
            return;
        }
        try {
            Files.move(directory, archivePath(), StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            throw cannotMoveError(FileFailure.describe(e));
        }
        try {
            Files.move(stagingPath(), directory, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | RuntimeException | Error e) {
            Files.move(archivePath(), directory, StandardCopyOption.ATOMIC_MOVE);
            throw e;
        }
    }

    /**
     * Swaps the contents of a directory that cannot be moved. The steps are ordered so that the directory looks neither
     * empty nor complete until the end, which keeps a node from starting after an interrupted swap.
     */
    private void swapContents() throws IOException {
        Files.createDirectory(archivePath());
        boolean isEmptied = false;
        try {
            Files.copy(
                    DataLayout.identityFile(directory),
                    DataLayout.identityFile(archivePath()),
                    StandardCopyOption.COPY_ATTRIBUTES);
            moveContent(directory, archivePath());
            isEmptied = true;
            DurableFile.sync(archivePath());
            moveContent(stagingPath(), directory);
            Files.move(
                    DataLayout.identityFile(stagingPath()),
                    DataLayout.identityFile(directory),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (isEmptied) {
                moveContent(directory, stagingPath());
            }
            moveContent(archivePath(), directory);
            Files.deleteIfExists(DataLayout.identityFile(archivePath()));
            Files.delete(archivePath());
            throw cannotMoveError(FileFailure.describe(e));
        }
        WorkingCopy.deleteRecursively(stagingPath());
    }

    private static void moveContent(Path from, Path to) throws IOException {
        for (Path path : DataLayout.dataPaths(from)) {
            if (Files.exists(path)) {
                Files.move(path, to.resolve(from.relativize(path)), StandardCopyOption.ATOMIC_MOVE);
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

    private RefusedForSafetyException cannotMoveError(String reason) {
        return new RefusedForSafetyException("'" + directory + "' cannot be moved aside: " + reason
                + ". Copy it to another disk (cp -a) and recover the copy; then move the content of '" + directory
                + "' away, and restore the file .recovered.qgb next to the copy to it: quorumgate backup restore");
    }
}
