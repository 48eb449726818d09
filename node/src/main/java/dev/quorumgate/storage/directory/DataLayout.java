package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Defines the paths within a node's data directory. The files inside each subdirectory are managed by the component
 * that uses it.
 */
public final class DataLayout {
    /** The advice that error messages give operators for an unusable snapshot. */
    public static final String SNAPSHOT_REMEDY =
            "Start this node with an empty data directory and --cluster.join=HOST[:ADMINPORT] of another member added to its flags, and run: quorumgate member replace NAME, with its name. The alternative stops a cluster of three until both nodes are back. Stop another member that is up to date, delete the directory 'raft/*/sm' here, copy that directory and the file 'raft/*/current/raft-meta.conf' from the other member, and start both";

    static final String IDENTITY = "identity";
    static final String RAFT = "raft";

    /**
     * The directory in the root of a new file system. It can also appear in the Raft directory, which may be on a
     * separate disk.
     */
    public static final String LOST_AND_FOUND = "lost+found";

    private static final String LOCK = "lock";
    private static final String MEMBERS = "members";
    private static final String FLAGS = "flags";
    private static final String TAKEOVER = "takeover";
    private static final String RULES_PENDING = "rules-pending";
    private static final String LAST_BACKUP = "last-backup";
    private static final String DIVERGED = "diverged";
    private static final String LIVE = "live";
    private static final String PINS = "pins";
    private static final String REMOVED = "removed";
    private static final String RESTORING = "restoring";

    /** The file names that may appear in a data directory that no other program uses. */
    static final Set<String> EXPECTED_ENTRIES = Set.of(
            LOCK,
            IDENTITY,
            MEMBERS,
            FLAGS,
            TAKEOVER,
            RULES_PENDING,
            LAST_BACKUP,
            DIVERGED,
            RAFT,
            LOST_AND_FOUND,
            LIVE,
            PINS,
            REMOVED);

    private DataLayout() {}

    /**
     * Returns the files and directories that hold a node's data, except the identity file. The Raft directory comes
     * first.
     */
    public static List<Path> dataPaths(Path dataDirectory) {
        return Stream.of(RAFT, MEMBERS, FLAGS, TAKEOVER, RULES_PENDING, LAST_BACKUP, DIVERGED, LIVE, PINS, REMOVED)
                .map(dataDirectory::resolve)
                .toList();
    }

    /**
     * Returns whether a node has used the data directory. A Raft log alone also counts, so that a lost identity file is
     * reported rather than overlooked.
     */
    public static boolean hasNodeData(Path dataDirectory) {
        try {
            return Files.exists(identityFile(dataDirectory))
                    || (Files.exists(raftDirectory(dataDirectory)) && !isLogEmpty(dataDirectory));
        } catch (IOException e) {
            return true; // startup reports the cause when it opens the directory
        }
    }

    /**
     * Returns whether the Raft directory exists but contains no log, as on a separate log disk or after a crash during
     * the first startup.
     */
    static boolean isLogEmpty(Path dataDirectory) throws IOException {
        if (Files.isSymbolicLink(raftDirectory(dataDirectory)) && Files.notExists(raftDirectory(dataDirectory))) {
            throw new IOException(
                    "'" + raftDirectory(dataDirectory)
                            + "' is a link to a directory that does not exist; mount the Raft log disk, or create that directory");
        }
        return Files.isDirectory(raftDirectory(dataDirectory))
                && listFileNames(raftDirectory(dataDirectory), Set.of(LOST_AND_FOUND, RESTORING))
                        .isEmpty();
    }

    /**
     * Returns the sorted names of the entries in an existing data directory that hold node data or belong to other
     * programs.
     */
    public static List<String> listDataFileNames(Path dataDirectory) throws IOException {
        return listFileNames(
                dataDirectory,
                isLogEmpty(dataDirectory) ? Set.of(LOCK, LOST_AND_FOUND, RAFT) : Set.of(LOCK, LOST_AND_FOUND));
    }

    private static List<String> listFileNames(Path directory, Set<String> excluded) throws IOException {
        try (Stream<Path> content = Files.list(directory)) {
            return content.map(each -> String.valueOf(each.getFileName()))
                    .filter(name -> !excluded.contains(name))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Returns the working directory for a restore. It is on the Raft log's disk, so that the result can be renamed into
     * place.
     */
    public static Path restoreWorkDirectory(Path dataDirectory) {
        return raftDirectory(dataDirectory).resolve(RESTORING);
    }

    /** Returns the file that records whether a Pushgateway persistence file was imported. */
    static Path takeoverFile(Path dataDirectory) {
        return dataDirectory.resolve(TAKEOVER);
    }

    /** Returns the file that records the time of this node's last backup. */
    public static Path lastBackupFile(Path dataDirectory) {
        return dataDirectory.resolve(LAST_BACKUP);
    }

    /** Returns the file that exists while this node's data is known to differ from a quorum's. */
    public static Path divergedFile(Path dataDirectory) {
        return dataDirectory.resolve(DIVERGED);
    }

    /** Returns the file that exists until a new node's {@code --rules.file} applies. */
    public static Path rulesPendingFile(Path dataDirectory) {
        return dataDirectory.resolve(RULES_PENDING);
    }

    /** Returns the file that a running node locks, and that contains its process ID. */
    static Path lockFile(Path dataDirectory) {
        return dataDirectory.resolve(LOCK);
    }

    /** Returns the file that records which node and cluster own the data directory. */
    public static Path identityFile(Path dataDirectory) {
        return dataDirectory.resolve(IDENTITY);
    }

    /** Returns the file that records the other members' data directory IDs. */
    static Path membersFile(Path dataDirectory) {
        return dataDirectory.resolve(MEMBERS);
    }

    /** Returns the file that records the flags of the last startup. */
    static Path flagsFile(Path dataDirectory) {
        return dataDirectory.resolve(FLAGS);
    }

    /** Returns the Ratis storage directory, which contains the log, the vote, the configuration and the snapshots. */
    public static Path raftDirectory(Path dataDirectory) {
        return dataDirectory.resolve(RAFT);
    }

    /** Returns the Ratis directory for one cluster, which Ratis calls a Raft group. */
    public static Path raftGroupDirectory(Path dataDirectory, String clusterId) {
        return raftDirectory(dataDirectory).resolve(clusterId);
    }

    /** Returns the directory that contains a Raft group's snapshots. */
    public static Path snapshotsDirectory(Path groupDirectory) {
        return groupDirectory.resolve("sm");
    }

    /** Returns the directory in which Ratis keeps a Raft group's log and configuration. */
    public static Path logDirectory(Path groupDirectory) {
        return groupDirectory.resolve("current");
    }

    /** Returns the directory to which Ratis moves a cluster's data after this node is removed from the cluster. */
    public static Path removedRaftDirectory(Path dataDirectory) {
        return dataDirectory.resolve(REMOVED);
    }

    /**
     * Returns the directory for the snapshot copies that backups in progress read. The copies are obsolete after a
     * restart. They are on the same disk as the snapshots, to allow hard links.
     */
    public static Path snapshotPinsDirectory(Path dataDirectory) {
        return raftDirectory(dataDirectory).resolve(PINS);
    }

    /** Returns the directory in which older versions kept snapshot copies for backups. */
    public static Path legacySnapshotPinsDirectory(Path dataDirectory) {
        return dataDirectory.resolve(PINS);
    }

    /** Returns the directory of the open RocksDB database, which is recreated at every startup. */
    public static Path liveStoreDirectory(Path dataDirectory) {
        return dataDirectory.resolve(LIVE);
    }
}
