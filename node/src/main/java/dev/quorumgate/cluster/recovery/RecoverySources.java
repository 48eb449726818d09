package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The surviving data directories of a cluster that has lost its quorum. They stay locked until this object is closed.
 */
public final class RecoverySources implements Closeable {
    private final List<DataDirectory> directories;

    private RecoverySources(List<DataDirectory> directories) {
        this.directories = directories;
    }

    /**
     * Locks the given data directories.
     *
     * @throws RefusedForSafetyException if a directory is in use
     * @throws IOException if a directory is missing or not writable
     */
    public static RecoverySources take(List<Path> paths) throws IOException {
        List<DataDirectory> taken = new ArrayList<>();
        try {
            for (Path path : paths) {
                taken.add(take(path));
            }
            return new RecoverySources(taken);
        } catch (IOException | RuntimeException e) {
            for (DataDirectory directory : taken) {
                directory.close();
            }
            throw e;
        }
    }

    private static DataDirectory take(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Optional<Path> before = DirectorySwap.copyOf(path);
            throw new IOException("there is no data directory '" + path + "'"
                    + before.map(copy -> ", but '" + copy
                                    + "': a recovery was interrupted after it had moved the directory aside. Put it back (mv "
                                    + copy + " " + path + "), and recover it again")
                            .orElse(""));
        }
        Optional<DataDirectory> directory = open(path);
        if (directory.isEmpty()) {
            throw new RefusedForSafetyException("data directory '" + path + "' is in use by process "
                    + DataDirectory.holder(path) + "; stop it first, because it changes the data");
        }
        return directory.get();
    }

    private static Optional<DataDirectory> open(Path path) throws IOException {
        try {
            return DataDirectory.openUnlessInUse(path);
        } catch (IOException e) {
            throw new IOException(
                    "data directory '" + path + "' is not writable, which is necessary to read it: "
                            + FileFailure.describe(e.getCause() instanceof IOException cause ? cause : e)
                            + ". Solve that problem, or copy the directory to another disk and use the copy",
                    e);
        }
    }

    /**
     * Reads the data directories, and creates a recovery plan.
     *
     * @throws RefusedForSafetyException if the directories belong to different clusters
     * @throws IOException if a directory cannot be read at all; the message gives the directory and the reason
     */
    public RecoveryPlan plan() throws IOException {
        List<DirectorySummary> surveys = new ArrayList<>();
        for (DataDirectory directory : directories) {
            DataDirectory.Identity identity = directory
                    .identity()
                    .orElseThrow(() -> new IOException(
                            "'" + directory.path() + "' is not a data directory: it does not name its node"));
            surveys.add(DirectorySummary.of(directory.path(), identity));
        }
        return RecoveryPlan.of(surveys);
    }

    /** Returns the command line with which the directory's node was last started. */
    public ServeCommandLine lastStart(DirectorySummary survey) throws IOException {
        for (DataDirectory directory : directories) {
            if (directory.path().equals(survey.directory())) {
                return directory.lastStart();
            }
        }
        return new ServeCommandLine(List.of());
    }

    @Override
    public void close() throws IOException {
        for (DataDirectory directory : directories) {
            directory.close();
        }
    }
}
