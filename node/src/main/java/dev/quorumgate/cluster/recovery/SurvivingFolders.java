package dev.quorumgate.cluster.recovery;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.folder.DataFolder;
import dev.quorumgate.storage.folder.StartLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Data folders of a cluster that has lost its majority. They are locked until this object is closed. */
public final class SurvivingFolders implements Closeable {
    private final List<DataFolder> folders;

    private SurvivingFolders(List<DataFolder> folders) {
        this.folders = folders;
    }

    /**
     * Locks the folders.
     *
     * @throws RefusedForSafetyException if one is in use
     * @throws IOException if one is missing or not writable
     */
    public static SurvivingFolders take(List<Path> paths) throws IOException {
        List<DataFolder> taken = new ArrayList<>();
        try {
            for (Path path : paths) {
                taken.add(take(path));
            }
            return new SurvivingFolders(taken);
        } catch (IOException | RuntimeException e) {
            for (DataFolder folder : taken) {
                folder.close();
            }
            throw e;
        }
    }

    private static DataFolder take(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Optional<Path> before = FolderSwap.copyOf(path);
            throw new IOException("there is no data directory '" + path + "'"
                    + before.map(copy -> ", but '" + copy
                                    + "': a recovery was interrupted after it had moved the directory aside. Put it back (mv "
                                    + copy + " " + path + "), and recover it again")
                            .orElse(""));
        }
        Optional<DataFolder> folder = open(path);
        if (folder.isEmpty()) {
            throw new RefusedForSafetyException("data directory '" + path + "' is in use by process "
                    + DataFolder.holder(path) + "; stop it first, because it changes the data");
        }
        return folder.get();
    }

    private static Optional<DataFolder> open(Path path) throws IOException {
        try {
            return DataFolder.openUnlessInUse(path);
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
        for (DataFolder folder : folders) {
            DataFolder.Identity identity = folder.identity()
                    .orElseThrow(() -> new IOException(
                            "'" + folder.path() + "' is not a data directory: it does not name its node"));
            surveys.add(FolderSummary.of(folder.path(), identity));
        }
        return RecoveryPlan.of(surveys);
    }

    /** Returns the flags of the last start of a folder's node. */
    public StartLine lastStart(FolderSummary survey) throws IOException {
        for (DataFolder folder : folders) {
            if (folder.path().equals(survey.folder())) {
                return folder.lastStart();
            }
        }
        return new StartLine(List.of());
    }

    @Override
    public void close() throws IOException {
        for (DataFolder folder : folders) {
            folder.close();
        }
    }
}
