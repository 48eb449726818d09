package dev.quorumgate.storage.folder;

import java.nio.file.Path;

/** The layout of the data folder. */
public final class DataFolders {
    /** What to do about an unusable snapshot. */
    public static final String SNAPSHOT_REMEDY =
            "Stop another member, copy its newest folder 'raft/*/sm/snapshot.*' to the same"
                    + " place here, and start both; or start it with an empty data"
                    + " folder and --cluster.join added to its flags, and have it take its own place: quorumgate member replace";

    private DataFolders() {}

    /** The folder of Ratis: log, vote and configuration, with our snapshots in {@code sm}. */
    public static Path raft(Path storage) {
        return storage.resolve("raft");
    }

    /** The folder of a Raft group in which Ratis keeps the log and the configuration. */
    public static Path current(Path group) {
        return group.resolve("current");
    }

    /** Where Ratis moves the data of a cluster that this node was removed from. */
    public static Path removed(Path storage) {
        return storage.resolve("removed");
    }

    /**
     * Copies of snapshots for backups in progress; obsolete after a start. They are on the disk of the snapshots, so that
     * hard links are possible.
     */
    public static Path pins(Path storage) {
        return raft(storage).resolve("pins");
    }

    /** The place of those copies in earlier versions. */
    public static Path formerPins(Path storage) {
        return storage.resolve("pins");
    }

    /** The open database, created again at each start. */
    public static Path live(Path storage) {
        return storage.resolve("live");
    }
}
