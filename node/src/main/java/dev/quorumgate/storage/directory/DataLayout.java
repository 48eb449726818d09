package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The layout of the data directory, which the methods call {@code storage}. The files inside a directory belong to its users. */
public final class DataLayout {
    /** What to do about an unusable snapshot. */
    public static final String SNAPSHOT_REMEDY =
            "Stop another member, copy its newest directory 'raft/*/sm/snapshot.*' to the same place here, and start both; or start this node with an empty data directory and --cluster.join added to its flags, and replace the old member with it: quorumgate member replace";

    static final String IDENTITY = "identity";
    static final String RAFT = "raft";

    /** In the root of a new file system. The log may have its own disk. */
    public static final String OF_A_NEW_DISK = "lost+found";

    private static final String LOCK = "lock";
    private static final String MEMBERS = "members";
    private static final String FLAGS = "flags";
    private static final String TAKEOVER = "takeover";
    private static final String LAST_BACKUP = "last-backup";
    private static final String LIVE = "live";
    private static final String PINS = "pins";
    private static final String REMOVED = "removed";
    private static final String RESTORING = "restoring";

    /** The names that a directory may contain if no other program uses it. */
    static final Set<String> OWN_ENTRIES =
            Set.of(LOCK, IDENTITY, MEMBERS, FLAGS, TAKEOVER, LAST_BACKUP, RAFT, OF_A_NEW_DISK, LIVE, PINS, REMOVED);

    private DataLayout() {}

    /** The files and directories with the data of a node, except its identity. The log is the first. */
    public static List<Path> content(Path storage) {
        return Stream.of(RAFT, MEMBERS, FLAGS, TAKEOVER, LAST_BACKUP, LIVE, PINS, REMOVED)
                .map(storage::resolve)
                .toList();
    }

    /** Whether a node has used the directory. A log counts too, so that a lost identity file is reported and not overlooked. */
    public static boolean belongsToANode(Path storage) {
        try {
            return Files.exists(identity(storage)) || (Files.exists(raft(storage)) && !isLogEmpty(storage));
        } catch (IOException e) {
            return true; // a start reports the cause when it opens the directory
        }
    }

    /** The directory of the log may exist without one, because it has its own disk, or after a crash in the first start. */
    static boolean isLogEmpty(Path storage) throws IOException {
        if (Files.isSymbolicLink(raft(storage)) && Files.notExists(raft(storage))) {
            throw new IOException(
                    "'" + raft(storage)
                            + "' is a link to a directory that does not exist; mount the Raft log disk, or create that directory");
        }
        return Files.isDirectory(raft(storage))
                && namesIn(raft(storage), Set.of(OF_A_NEW_DISK, RESTORING)).isEmpty();
    }

    /** The sorted names in an existing directory that are data of a node, or files of others. */
    public static List<String> namesWithData(Path storage) throws IOException {
        return namesIn(storage, isLogEmpty(storage) ? Set.of(LOCK, OF_A_NEW_DISK, RAFT) : Set.of(LOCK, OF_A_NEW_DISK));
    }

    private static List<String> namesIn(Path directory, Set<String> except) throws IOException {
        try (Stream<Path> content = Files.list(directory)) {
            return content.map(each -> String.valueOf(each.getFileName()))
                    .filter(name -> !except.contains(name))
                    .sorted()
                    .toList();
        }
    }

    /** The work space of a restore. It is on the disk of the log, so that its result can be renamed into place. */
    public static Path restoring(Path storage) {
        return raft(storage).resolve(RESTORING);
    }

    /** The file that says whether the groups of a Pushgateway were taken over. */
    static Path takeover(Path storage) {
        return storage.resolve(TAKEOVER);
    }

    /** The file with the time of the last backup that the node has sent. */
    public static Path lastBackup(Path storage) {
        return storage.resolve(LAST_BACKUP);
    }

    /** The file that the running node locks. It has the id of its process. */
    static Path lock(Path storage) {
        return storage.resolve(LOCK);
    }

    /** The file that says which node and cluster the directory belongs to. */
    public static Path identity(Path storage) {
        return storage.resolve(IDENTITY);
    }

    /** The file with the data directories by which the node knows the other members. */
    static Path members(Path storage) {
        return storage.resolve(MEMBERS);
    }

    /** The file with the flags of the last start. */
    static Path flags(Path storage) {
        return storage.resolve(FLAGS);
    }

    /** The directory of Ratis, with the log, the vote, the configuration and the snapshots. */
    public static Path raft(Path storage) {
        return storage.resolve(RAFT);
    }

    /** The directory of Ratis for one cluster, which it calls a group. */
    public static Path group(Path storage, String clusterId) {
        return raft(storage).resolve(clusterId);
    }

    /** The directory of a Raft group with all its snapshots. */
    public static Path snapshots(Path group) {
        return group.resolve("sm");
    }

    /** The directory of a Raft group in which Ratis keeps the log and the configuration. */
    public static Path current(Path group) {
        return group.resolve("current");
    }

    /** Where Ratis moves the data of a cluster that this node was removed from. */
    public static Path removed(Path storage) {
        return storage.resolve(REMOVED);
    }

    /**
     * Copies of snapshots for backups in progress; obsolete after a start. They are on the disk of the snapshots, so that
     * hard links are possible.
     */
    public static Path pins(Path storage) {
        return raft(storage).resolve(PINS);
    }

    /** The place of those copies in earlier versions. */
    public static Path formerPins(Path storage) {
        return storage.resolve(PINS);
    }

    /** The open database, created again at each start. */
    public static Path live(Path storage) {
        return storage.resolve(LIVE);
    }
}
