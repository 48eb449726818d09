package dev.quorumgate.cluster.recovery;

import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;

/**
 * The POSIX user and group that own a data directory. When root restores a directory, the new files get this owner,
 * because the node usually runs as another user and needs write access.
 */
final class DirectoryOwner {
    private final PosixFileAttributes ownership;

    private DirectoryOwner(PosixFileAttributes ownership) {
        this.ownership = ownership;
    }

    /** Returns the owner of {@code directory}, or of the directory in which it will be created. */
    static DirectoryOwner of(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath().normalize();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return new DirectoryOwner(Files.readAttributes(existing, PosixFileAttributes.class));
    }

    /** Recursively assigns a directory to this owner. Has no effect unless the process runs as root. */
    void chownRecursively(Path directory) throws IOException {
        List<Path> paths = new ArrayList<>();
        collectPaths(directory.toRealPath(), paths);
        for (Path path : paths) {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            PosixFileAttributes current = view.readAttributes();
            try {
                if (!current.owner().equals(ownership.owner())
                        || !current.group().equals(ownership.group())) {
                    view.setGroup(ownership.group());
                    view.setOwner(ownership.owner());
                }
            } catch (FileSystemException e) {
                return;
            }
        }
    }

    /** Collects {@code path} and its descendants. Skips {@code lost+found}, which only root may read. */
    private static void collectPaths(Path path, List<Path> paths) throws IOException {
        paths.add(path);
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children =
                    Files.newDirectoryStream(path, child -> !child.endsWith(DataLayout.LOST_AND_FOUND))) {
                for (Path child : children) {
                    collectPaths(child, paths);
                }
            }
        }
    }
}
