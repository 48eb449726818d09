package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.recovery.BackupRestorer;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the {@code --backup.restore-from} file into the data directory of a node that bootstraps a new cluster. A
 * node with {@link EarlierBackups} takes the same path, and fails where it would restore the file.
 */
public final class BootstrapRestore {
    private static final Logger logger = LoggerFactory.getLogger(BootstrapRestore.class);

    private BootstrapRestore() {}

    /**
     * Restores the backup immediately if this is a single node, because no other member can already have formed the
     * cluster.
     */
    public static void runIfSingleNode(NodeConfig config, DataDirectory directory)
            throws IOException, InterruptedException {
        if (isSingleNode(config)) {
            run(config, directory);
        }
    }

    private static boolean isSingleNode(NodeConfig config) {
        return config.cluster().joinAddresses().isEmpty()
                && config.cluster().initialMembers().members().size() == 1;
    }

    /** Returns whether a new cluster with this node must start from a backup. */
    public static boolean isRequired(NodeConfig config, DataDirectory directory)
            throws IOException, InterruptedException {
        if (config.restoreFrom().isPresent()
                || hasData(directory)
                || !config.cluster().joinAddresses().isEmpty()) {
            return config.restoreFrom().isPresent();
        }
        // The final message needs a response from every member, and the others may exit first.
        Optional<Path> newest = EarlierBackups.findNewest(config);
        newest.ifPresent(file -> logger.warn(
                "this node has backups, but no data. Unless other members still have data, start all members with the"
                        + " same backup, such as --backup.restore-from={}",
                file));
        return newest.isPresent();
    }

    /** Throws if this node, which has no data, is known not to start, without asking other members. */
    public static void checkEmptyNode(NodeConfig config) throws IOException, InterruptedException {
        requireNoInterruptedRestore(config);
        if (isSingleNode(config)) {
            requireCurrentSource(config);
        }
    }

    /** Throws unless the node would start from a backup file that is not outdated, or has no backups to start from. */
    private static void requireCurrentSource(NodeConfig config) throws IOException, InterruptedException {
        if (config.restoreFrom().isEmpty()) {
            EarlierBackups.requireNone(config);
        } else {
            requireBackupFile(config.restoreFrom().get());
            EarlierBackups.requireNoneAfter(config.restoreFrom().get(), config);
        }
    }

    /**
     * Deletes the temporary files of an interrupted restore. Throws instead if the node would then start without data.
     */
    public static void cleanUpInterruptedRestore(NodeConfig config, DataDirectory directory) throws IOException {
        if (!hasData(directory)) {
            requireNoInterruptedRestore(config);
        }
        WorkingCopy.deleteRecursively(DataLayout.restoreWorkDirectory(directory.path()));
    }

    /** Throws if a restore was interrupted, and nothing else would give data to this node, which has none. */
    private static void requireNoInterruptedRestore(NodeConfig config) throws IOException {
        Path leftovers = DataLayout.restoreWorkDirectory(config.storage());
        if (Files.exists(leftovers)
                && config.restoreFrom().isEmpty()
                && config.cluster().joinAddresses().isEmpty()) {
            throw new IOException("a restore to data directory '" + config.storage()
                    + "' was interrupted; repeat it, or delete '" + leftovers + "' to start without data");
        }
    }

    public static boolean hasData(DataDirectory directory) throws IOException {
        return directory
                .readIdentity()
                .filter(DataDirectory.Identity::hasCluster)
                .isPresent();
    }

    /** Checks that the path is a backup file, and otherwise throws with a message for the operator. */
    public static void requireBackupFile(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !BackupReader.isBackup(file)) {
            String problem = Files.isDirectory(file)
                    ? "is a directory"
                    : Files.exists(file) ? "is not a backup" : "does not exist";
            throw new IOException("--backup.restore-from: '" + file + "' " + problem
                    + "; specify one backup file, or remove the flag to start without data");
        }
    }

    /**
     * Restores the backup, unless the directory already has data. Without {@code --backup.restore-from}, only checks
     * that the node may start empty.
     */
    public static void run(NodeConfig config, DataDirectory directory) throws IOException, InterruptedException {
        if (hasData(directory)) {
            return;
        }
        requireCurrentSource(config);
        if (config.restoreFrom().isEmpty()) {
            return;
        }
        Path file = config.restoreFrom().get();
        NodeConfig.Cluster cluster = config.cluster();
        try {
            BackupRestorer restorer = cluster.isStandalone()
                    ? BackupRestorer.forStandaloneNode(file, directory.path(), cluster.self())
                    : BackupRestorer.forClusterMember(
                            file, directory.path(), cluster.self().name(), cluster.initialMembers());
            restorer.restoreInto(directory);
            logger.atInfo()
                    .addKeyValue("file", file)
                    .addKeyValue("taken", restorer.backupMetadata().manifest().takenAt())
                    .log("restored a backup");
        } catch (IOException e) {
            throw new IOException(
                    "--backup.restore-from: cannot restore '" + file + "': " + FileFailure.describe(e), e);
        }
    }
}
