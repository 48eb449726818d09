package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the free disk space of the data directory, several times per second if space is low, and acts before the
 * disk is full. As space runs out, the monitor compacts the Raft log, then raises {@link Alarm.Kind#NOSPACE}, and
 * finally shuts the node down cleanly.
 *
 * <p>The node keeps running if the cluster already rejects pushes: little is written then, and stopping another node
 * could cost the quorum.
 */
public final class DiskSpaceMonitor implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(DiskSpaceMonitor.class);

    private static final long CHECK_MILLIS = 250;

    /** The check interval while free space exceeds three times the disk reserve by {@link #PLENTY_BYTES}. */
    private static final long RELAXED_MILLIS = 1000;

    private static final long PLENTY_BYTES = 4L << 30;
    private static final String REMEDY = "free some space, use a larger disk, or set a smaller --storage.reserve";

    /**
     * The number of consecutive critically low readings before shutdown. The delay lets the leader start rejecting
     * pushes, so that no node stops unnecessarily. A new leader needs three seconds to detect unresponsive members.
     */
    private static final int CHECKS_AT_THE_FLOOR = 16;

    /**
     * The number of low readings before the Raft log is compacted. A program that fills the disk very quickly would
     * leave no space for the compaction.
     */
    private static final int CHECKS_WHEN_SHORT = 2;

    /** The number of checks between attempts to compact the Raft log (30 seconds). */
    private static final int CHECKS_UNTIL_AGAIN = 120;

    /**
     * The number of readings with enough free space before the alarm is cleared, because space is rarely freed all at
     * once.
     */
    private static final int CHECKS_WITH_ROOM = 4;

    private final Supplier<Room> room;
    private final String self;
    private final AlarmRegistry board;
    private final Owner owner;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("disk-watch");

    private volatile Room latest;
    private int looksShort;
    private int looksAtTheFloor;
    private int looksWithRoom;
    private boolean isStopping;

    private boolean isBlind;

    /** A directory and the space on its disk. */
    record Room(Path directory, NodeReport.Disk disk) {}

    /** The node operations that the disk space monitor needs. Called on the monitor thread. */
    public interface Owner {
        /** Starts compacting the Raft log as far as possible. */
        void shortenLog();

        /** Returns whether the cluster currently accepts pushes, as far as this node knows. */
        boolean takesPushes();

        /** Shuts the node down cleanly. */
        void stop(String reason);

        /** Terminates the node immediately, so that it acknowledges no data that would be missing after a restart. */
        void end(String reason);
    }

    DiskSpaceMonitor(Supplier<Room> room, String self, AlarmRegistry board, Owner owner) {
        this.room = room;
        this.self = self;
        this.board = board;
        this.owner = owner;
        this.latest = room.get();
    }

    /**
     * Starts monitoring the free disk space of the data directory.
     *
     * @param self the name of this node
     * @throws IOException if the free space cannot be read
     */
    public static DiskSpaceMonitor start(String self, Path storage, long reserveBytes, AlarmRegistry board, Owner owner)
            throws IOException {
        Map<Path, FileStore> disks = disks(storage);
        DiskSpaceMonitor watch = new DiskSpaceMonitor(() -> tightest(disks, reserveBytes), self, board, owner);
        watch.check();
        watch.thread.every(watch::periodMillis, watch::check);
        return watch;
    }

    /**
     * Checks that the disk has enough free space for the node to start.
     *
     * @throws IOException if too little space is free; the message includes the remedy
     */
    public static void requireRoom(Path storage, long reserveBytes) throws IOException {
        Room room = tightest(disks(storage), reserveBytes);
        if (isAtTheFloor(room.disk)) {
            throw new IOException(tooLittle(room) + "; " + REMEDY + ", then start this node again");
        }
    }

    /** Returns whether at least {@code --storage.reserve} bytes are free. Thread-safe. */
    public boolean hasRoom() {
        return !hasLessThan(1, 1, room.get().disk);
    }

    /** Returns the disk space measured by the latest check. */
    public NodeReport.Disk latest() {
        return latest.disk;
    }

    @Override
    public void close() {
        thread.close();
    }

    /**
     * Reads the free space and acts on it. Not thread-safe: after startup, only the monitor thread calls this method.
     */
    void check() {
        Room now;
        try {
            now = room.get();
            isBlind = false;
        } catch (UncheckedIOException e) {
            if (!isBlind) {
                logger.error("cannot read the free disk space of '{}'", latest.directory, e);
            }
            if (isBlind && Files.notExists(latest.directory) && !isStopping) {
                isStopping = true;
                owner.end("the data directory '" + latest.directory + "' was deleted while this node was running");
            }
            isBlind = true;
            return; // components that use the disk will detect the failure
        }
        latest = now;
        shortenLog(now);
        watchReserve(now);
        watchFloor(now);
    }

    /**
     * Returns the delay until the next check. The delay is longer with ample free space, so that a node without
     * requests stays idle.
     */
    long periodMillis() {
        boolean hasPlenty = latest.disk.freeBytes() - 3 * latest.disk.reserveBytes() >= PLENTY_BYTES;
        return hasPlenty && !isBlind && !board.has(Alarm.Kind.NOSPACE, self) ? RELAXED_MILLIS : CHECK_MILLIS;
    }

    private void shortenLog(Room room) {
        NodeReport.Disk now = room.disk;
        if (hasLessThan(1, 2, now)) {
            return; // compaction temporarily needs extra space
        }
        if (hasLessThan(2, 1, now)) {
            looksShort++;
            if (looksShort == CHECKS_WHEN_SHORT) {
                logger.atWarn()
                        .addKeyValue("free", ByteCount.text(now.freeBytes()))
                        .addKeyValue("reserve", ByteCount.text(now.reserveBytes()))
                        .log("disk space is low for '{}'; the Raft log is kept as short as possible", room.directory);
            }
            if (looksShort % CHECKS_UNTIL_AGAIN == CHECKS_WHEN_SHORT) {
                owner.shortenLog();
            }
        } else if (!hasLessThan(3, 1, now)) {
            looksShort = 0;
        }
    }

    private void watchReserve(Room now) {
        if (hasLessThan(1, 1, now.disk)) {
            looksWithRoom = 0;
            board.raise(
                    Alarm.Kind.NOSPACE,
                    self,
                    tooLittle(now) + "; " + REMEDY
                            + ". Pushes are rejected while too few members have free disk space");
        } else if (hasLessThan(3, 2, now.disk)) {
            looksWithRoom = 0; // otherwise the alarm would flap
        } else if (++looksWithRoom >= CHECKS_WITH_ROOM) {
            board.clear(Alarm.Kind.NOSPACE, self);
        }
    }

    private void watchFloor(Room now) {
        looksAtTheFloor = isAtTheFloor(now.disk) && owner.takesPushes() ? looksAtTheFloor + 1 : 0;
        if (looksAtTheFloor == CHECKS_AT_THE_FLOOR && !isStopping) {
            isStopping = true;
            owner.stop(tooLittle(now) + "; " + REMEDY + ", then start this node again");
        }
    }

    /** Returns whether so little space is free that further writes could soon prevent even a clean shutdown. */
    private static boolean isAtTheFloor(NodeReport.Disk disk) {
        return hasLessThan(1, 4, disk);
    }

    /** Returns whether the free space is below the given fraction of the disk reserve. */
    private static boolean hasLessThan(int parts, int of, NodeReport.Disk disk) {
        return disk.freeBytes() * of < disk.reserveBytes() * parts;
    }

    /** Returns the file store of the data directory, and that of the Raft log if the log is on a separate disk. */
    private static Map<Path, FileStore> disks(Path storage) throws IOException {
        Map<Path, FileStore> disks = new TreeMap<>(Map.of(storage, Files.getFileStore(storage)));
        Path log = DataLayout.raft(storage);
        if (Files.exists(log) && !disks.containsValue(Files.getFileStore(log))) {
            disks.put(log, Files.getFileStore(log));
        }
        return disks;
    }

    private static Room tightest(Map<Path, FileStore> disks, long reserveBytes) {
        return disks.entrySet().stream()
                .map(each -> new Room(each.getKey(), room(each.getValue(), reserveBytes)))
                .min(Comparator.comparing(each -> each.disk.freeBytes()))
                .orElseThrow();
    }

    private static NodeReport.Disk room(FileStore store, long reserveBytes) {
        try {
            return new NodeReport.Disk(store.getUsableSpace(), store.getTotalSpace(), reserveBytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String tooLittle(Room room) {
        return ByteCount.text(room.disk.freeBytes()) + " are free on the disk of '" + room.directory + "', "
                + ByteCount.text(room.disk.reserveBytes()) + " must stay free (--storage.reserve)";
    }
}
