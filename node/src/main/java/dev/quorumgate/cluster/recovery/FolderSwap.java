package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.folder.DataLayout;
import dev.quorumgate.storage.folder.DurableFile;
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
 * Replaces a data folder by a new one, and keeps the old one next to it, unchanged. A folder that cannot be moved, such as the root of a
 * volume, gets new content instead, and keeps the old one inside.
 */
final class FolderSwap {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String COPY = ".before-recovery-";

    private final Path folder;

    /** Where the old and the new folder are kept. */
    private final Path parent;

    private final Instant now;

    /** Prepares the exchange of an existing folder. If it is a link, its target is exchanged. */
    FolderSwap(Path folder, Instant now) throws IOException {
        this.folder = folder.toRealPath();
        Path above = Objects.requireNonNullElse(this.folder.getParent(), this.folder);
        boolean isMovable = deviceOf(this.folder).equals(deviceOf(above)) && Files.isWritable(above);
        this.parent = isMovable ? above : this.folder;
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
        return parent.resolve(folder.getFileName() + suffix);
    }

    /** Returns the old folder that was moved aside when {@code folder} was last exchanged, if there is one. */
    static Optional<Path> copyOf(Path folder) throws IOException {
        return copyIn(folder.toAbsolutePath().normalize().getParent(), folder);
    }

    private static Optional<Path> copyIn(@Nullable Path parent, Path folder) throws IOException {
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
        Optional<Path> before = copyIn(parent, folder);
        if (before.isPresent() && Files.exists(DataLayout.raft(before.get()))) {
            throw new RefusedForSafetyException("'" + folder + "' was recovered before: there is '" + before.get()
                    + "'. To repeat the recovery, "
                    + (parent.equals(folder)
                            ? "put the content of that copy back"
                            : "replace the directory with that copy")
                    + ". For a new recovery, move that copy away");
        }
    }

    /** Exchanges the folders, or leaves the old one in its place. */
    void run() throws IOException {
        if (parent.equals(folder)) {
            exchangeContent();
            return;
        }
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

    /** In this order, the folder never looks empty or complete before the end. So a node refuses to start after an interruption. */
    private void exchangeContent() throws IOException {
        Files.createDirectory(copy());
        boolean isEmptied = false;
        try {
            Files.copy(DataLayout.identity(folder), DataLayout.identity(copy()), StandardCopyOption.COPY_ATTRIBUTES);
            moveContent(folder, copy());
            isEmptied = true;
            DurableFile.sync(copy());
            moveContent(prepared(), folder);
            Files.move(DataLayout.identity(prepared()), DataLayout.identity(folder), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (isEmptied) {
                moveContent(folder, prepared());
            }
            moveContent(copy(), folder);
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
        return new RefusedForSafetyException("'" + folder + "' cannot be moved aside: " + why
                + ". Copy it to another disk (cp -a) and recover the copy; then move the content of '" + folder
                + "' away, and restore the file .recovered.qgb next to the copy to it: quorumgate backup restore");
    }
}
