package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.HeapPlan;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.command.TableRoom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What the members can store, as the {@link LeaderRound} has found it: whether pushes are refused for lack of space, and the
 * limits for entries. The leader decides that, and followers hear from it whether pushes are refused. Thread-safe.
 */
public final class PushAdmission implements WriteAdmission {
    /** The leader repeats its decision every second. After this time without one, it is unknown. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long trashBytes;
    private final long senderBytes;
    private final Supplier<NodeReport.Heap> ownHeap;
    private final Runnable askOthers;
    private volatile TableRoom roomOfOthers = TableRoom.UNLIMITED;

    private volatile Optional<String> own = Optional.empty();
    private volatile Decision received = new Decision(false, -1, System.nanoTime());

    private volatile Optional<EntryLimit> entryLimit = Optional.empty();

    /** The limits that all voters support; the format is 0 if one of them does not answer. */
    record EntryLimit(int bytes, String smallest, int format) {}

    private record Decision(boolean refused, long term, long atNanos) {}

    /**
     * @param trashBytes the value of {@code --storage.trash-size}
     * @param senderBytes the value of {@code --otlp.sender-memory}
     * @param askOthers runs a round now
     */
    public PushAdmission(long trashBytes, long senderBytes, Supplier<NodeReport.Heap> ownHeap, Runnable askOthers) {
        this.senderBytes = senderBytes;
        this.ownHeap = ownHeap;
        this.trashBytes = trashBytes;
        this.askOthers = askOthers;
    }

    /** People delete groups to make room, so the trash is given up when pushes need it. */
    @Override
    public long trashBytesMax() {
        return own.isPresent() ? 0 : Math.min(trashBytes, tableRoom().trashBytes());
    }

    @Override
    public TableRoom tableRoom() {
        return roomIn(ownHeap.get()).min(roomOfOthers);
    }

    /**
     * Makes the tables fit into the heaps of the other members as well.
     *
     * @param forUnknown the room for the members that have not reported their heap
     */
    void fitTables(List<NodeReport.Heap> heaps, TableRoom forUnknown) {
        roomOfOthers = heaps.stream().map(this::roomIn).reduce(forUnknown, TableRoom::min);
    }

    @Override
    public long unpackedBytesMax() {
        return HeapPlan.unpackedBytesMax(tableRoom());
    }

    private TableRoom roomIn(NodeReport.Heap heap) {
        return heap.plan().tables(senderBytes, heap.isTight());
    }

    @Override
    public void askOthers() {
        askOthers.run();
    }

    /** Members may have different limits for pushes, and an entry that a member cannot store would prevent it from storing any later one. */
    @Override
    public Optional<String> refusesEntryBecause(int bytes) {
        return entryLimit
                .filter(limit -> bytes > limit.bytes)
                .map(limit -> "it takes " + bytes + " bytes in the log, and node " + limit.smallest + " can store "
                        + limit.bytes + "; push less at a time, or give all nodes the same --push.max-body-size");
    }

    @Override
    public boolean knowsEntryLimits() {
        return entryLimit.isPresent();
    }

    @Override
    public int commonFormat() {
        return entryLimit.map(EntryLimit::format).orElse(0);
    }

    void limitEntries(EntryLimit limit) {
        entryLimit = Optional.of(limit);
    }

    /** The limits are unknown: the other voters have to be asked, or another node leads. */
    void forgetEntryLimits() {
        entryLimit = Optional.empty();
    }

    @Override
    public Optional<String> refusesPushesBecause() {
        return own;
    }

    /** Whether pushes are refused, as far as this node knows. */
    public boolean refusesPushes() {
        Decision latest = received;
        return own.isPresent() || (latest.refused && System.nanoTime() - latest.atNanos < VALID_NANOS);
    }

    void decide(Optional<String> refusal) {
        own = refusal;
    }

    /** Records the decision of the leader. A decision from an earlier term is ignored. */
    public synchronized void receive(boolean refused, long term) {
        if (term >= received.term) {
            received = new Decision(refused, term, System.nanoTime());
        }
    }
}
