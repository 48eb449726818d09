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
    private final PosixFileAttributes model;

    private DirectoryOwner(PosixFileAttributes model) {
        this.model = model;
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
    void take(Path directory) throws IOException {
        List<Path> all = new ArrayList<>();
        collect(directory.toRealPath(), all);
        for (Path each : all) {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(each, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            PosixFileAttributes now = view.readAttributes();
            try {
                if (!now.owner().equals(model.owner()) || !now.group().equals(model.group())) {
                    view.setGroup(model.group());
                    view.setOwner(model.owner());
                }
            } catch (FileSystemException e) {
                return;
            }
        }
    }

    /** Collects {@code path} and its descendants. Skips {@code lost+found}, which only root may read. */
    private static void collect(Path path, List<Path> all) throws IOException {
        all.add(path);
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> content =
                    Files.newDirectoryStream(path, each -> !each.endsWith(DataLayout.OF_A_NEW_DISK))) {
                for (Path each : content) {
                    collect(each, all);
                }
            }
        }
    }
}
