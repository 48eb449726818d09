package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.folder.DataDirectory;
import dev.quorumgate.storage.folder.ServeCommandLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Data folders of a cluster that has lost its majority. They are locked until this object is closed. */
public final class RecoverySources implements Closeable {
    private final List<DataDirectory> folders;

    private RecoverySources(List<DataDirectory> folders) {
        this.folders = folders;
    }

    /**
     * Locks the folders.
     *
     * @throws RefusedForSafetyException if one is in use
     * @throws IOException if one is missing or not writable
     */
    public static RecoverySources take(List<Path> paths) throws IOException {
        List<DataDirectory> taken = new ArrayList<>();
        try {
            for (Path path : paths) {
                taken.add(take(path));
            }
            return new RecoverySources(taken);
        } catch (IOException | RuntimeException e) {
            for (DataDirectory folder : taken) {
                folder.close();
            }
            throw e;
        }
    }

    private static DataDirectory take(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Optional<Path> before = FolderSwap.copyOf(path);
            throw new IOException("there is no data directory '" + path + "'"
                    + before.map(copy -> ", but '" + copy
                                    + "': a recovery was interrupted after it had moved the directory aside. Put it back (mv "
                                    + copy + " " + path + "), and recover it again")
                            .orElse(""));
        }
        Optional<DataDirectory> folder = open(path);
        if (folder.isEmpty()) {
            throw new RefusedForSafetyException("data directory '" + path + "' is in use by process "
                    + DataDirectory.holder(path) + "; stop it first, because it changes the data");
        }
        return folder.get();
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
     * Reads the folders, and creates a plan.
     *
     * @throws RefusedForSafetyException if they belong to different clusters
     * @throws IOException if one cannot be read at all; the message has the folder and the reason
     */
    public RecoveryPlan plan() throws IOException {
        List<FolderSummary> surveys = new ArrayList<>();
        for (DataDirectory folder : folders) {
            DataDirectory.Identity identity = folder.identity()
                    .orElseThrow(() -> new IOException(
                            "'" + folder.path() + "' is not a data directory: it does not name its node"));
            surveys.add(FolderSummary.of(folder.path(), identity));
        }
        return RecoveryPlan.of(surveys);
    }

    /** Returns the flags of the last start of a folder's node. */
    public ServeCommandLine lastStart(FolderSummary survey) throws IOException {
        for (DataDirectory folder : folders) {
            if (folder.path().equals(survey.folder())) {
                return folder.lastStart();
            }
        }
        return new ServeCommandLine(List.of());
    }

    @Override
    public void close() throws IOException {
        for (DataDirectory folder : folders) {
            folder.close();
        }
    }
}
