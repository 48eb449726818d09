package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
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
    public static RecoverySources lock(List<Path> paths) throws IOException {
        List<DataDirectory> locked = new ArrayList<>();
        try {
            for (Path path : paths) {
                locked.add(lock(path));
            }
            return new RecoverySources(locked);
        } catch (IOException | RuntimeException e) {
            for (DataDirectory directory : locked) {
                directory.close();
            }
            throw e;
        }
    }

    private static DataDirectory lock(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Optional<Path> archive = DirectorySwap.findLatestArchive(path);
            throw new IOException("there is no data directory '" + path + "'"
                    + archive.map(copy -> ", but '" + copy
                                    + "': a recovery was interrupted after it had moved the directory aside. Put it back (mv "
                                    + copy + " " + path + "), and recover it again")
                            .orElse(""));
        }
        Optional<DataDirectory> directory = tryOpen(path);
        if (directory.isEmpty()) {
            throw new RefusedForSafetyException("data directory '" + path + "' is in use by process "
                    + DataDirectory.readLockHolderPid(path) + "; stop it first, because it changes the data");
        }
        return directory.get();
    }

    private static Optional<DataDirectory> tryOpen(Path path) throws IOException {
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
     * @throws RefusedForSafetyException if the directories belong to different clusters, or one has diverged
     * @throws IOException if a directory cannot be read at all; the message gives the directory and the reason
     */
    public RecoveryPlan createPlan() throws IOException {
        List<DirectorySummary> summaries = new ArrayList<>();
        for (DataDirectory directory : directories) {
            DataDirectory.Identity identity = directory
                    .readIdentity()
                    .orElseThrow(() -> new IOException(
                            "'" + directory.path() + "' is not a data directory: it does not name its node"));
            Path verdict = DataLayout.divergedFile(directory.path());
            if (Files.exists(verdict)) {
                throw new RefusedForSafetyException("the data in '" + directory.path()
                        + "' differs from that of a quorum; omit this directory. To use it anyway, delete '" + verdict
                        + "'");
            }
            summaries.add(DirectorySummary.of(directory.path(), identity));
        }
        return RecoveryPlan.of(summaries);
    }

    /** Returns the command line with which the directory's node was last started. */
    public ServeCommandLine readLastCommandLine(DirectorySummary summary) throws IOException {
        for (DataDirectory directory : directories) {
            if (directory.path().equals(summary.directory())) {
                return directory.readLastCommandLine();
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
