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
 * Checks the free space on the disk of the data directory, several times a second if it is scarce, and acts before it is full. First it shortens
 * the log, then it raises {@link Alarm.Kind#NOSPACE}, and finally it stops the node cleanly. It does not stop the node while
 * pushes are refused anyway: little is written then, and another stopped node might cost the majority.
 */
public final class DiskSpaceMonitor implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(DiskSpaceMonitor.class);

    private static final long CHECK_MILLIS = 250;

    /** The period while {@link #PLENTY_BYTES} are free beyond three reserves. */
    private static final long RELAXED_MILLIS = 1000;

    private static final long PLENTY_BYTES = 4L << 30;
    private static final String REMEDY = "free some space, use a larger disk, or set a smaller --storage.reserve";

    /**
     * Enough time for the leader to learn about it and to refuse pushes, so that no node stops unnecessarily. A new leader
     * needs three seconds to detect silent members.
     */
    private static final int CHECKS_AT_THE_FLOOR = 16;

    /**
     * The number of low readings before the log is shortened: a program that fills a disk within a moment leaves no space
     * for that.
     */
    private static final int CHECKS_WHEN_SHORT = 2;

    /** The checks between two attempts to shorten the log: half a minute. */
    private static final int CHECKS_UNTIL_AGAIN = 120;

    /** The number of good readings before the alarm is cleared, because space is rarely freed all at once. */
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

    /** Whether the latest check failed. */
    private boolean isBlind;

    /** The space on the disk of a directory. */
    record Room(Path directory, NodeReport.Disk disk) {}

    /** The node that owns the disk. The thread of the watch calls it. */
    public interface Owner {
        /** Makes the log as short as possible, soon. */
        void shortenLog();

        /** Whether pushes are currently stored, as far as this node knows. */
        boolean takesPushes();

        /** Stops the node cleanly. */
        void stop(String reason);

        /** Ends the node immediately, because it must not acknowledge data that a restart would not find. */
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
     * Starts the watch.
     *
     * @param self name of this node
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
     * Checks that there is enough space to start.
     *
     * @throws IOException if there is not; the message says what to do
     */
    public static void requireRoom(Path storage, long reserveBytes) throws IOException {
        Room room = tightest(disks(storage), reserveBytes);
        if (isAtTheFloor(room.disk)) {
            throw new IOException(tooLittle(room) + "; " + REMEDY + ", then start this node again");
        }
    }

    /** Whether the reserve is free. Any thread may call it. */
    public boolean hasRoom() {
        return !hasLessThan(1, 1, room.get().disk);
    }

    /** The result of the latest check. */
    public NodeReport.Disk latest() {
        return latest.disk;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Only the thread of the watch uses these fields. */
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
            return; // the users of the disk will detect it
        }
        latest = now;
        shortenLog(now);
        watchReserve(now);
        watchFloor(now);
    }

    /** The time until the next check. Most nodes have plenty of space, and should be idle without requests. */
    long periodMillis() {
        boolean hasPlenty = latest.disk.freeBytes() - 3 * latest.disk.reserveBytes() >= PLENTY_BYTES;
        return hasPlenty && !isBlind && !board.has(Alarm.Kind.NOSPACE, self) ? RELAXED_MILLIS : CHECK_MILLIS;
    }

    private void shortenLog(Room room) {
        NodeReport.Disk now = room.disk;
        if (hasLessThan(1, 2, now)) {
            return; // it needs some space for a moment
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

    /** The limit below which a writing node could soon not even stop cleanly. */
    private static boolean isAtTheFloor(NodeReport.Disk disk) {
        return hasLessThan(1, 4, disk);
    }

    /** Whether less than {@code parts / of} of the reserve is free. */
    private static boolean hasLessThan(int parts, int of, NodeReport.Disk disk) {
        return disk.freeBytes() * of < disk.reserveBytes() * parts;
    }

    /** The disk of the data directory, and that of the log if it is separate. */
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
