package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.state.command.TableQuota;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Publishes the {@link WriteLimits} to the write path. A follower learns from the leader whether pushes are refused. Thread-safe. */
public final class PushAdmission implements WriteAdmission {
    /** The leader repeats its decision every second. After this time without one, it is unknown. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long trashBytes;
    private final long senderBytes;
    private final Supplier<NodeReport.Heap> ownHeap;
    private final Runnable askOthers;
    private volatile WriteLimits limits = WriteLimits.UNKNOWN;
    private volatile Decision received = new Decision(false, -1, System.nanoTime());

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
        return limits.refusal().isPresent()
                ? 0
                : Math.min(trashBytes, tableQuota().trashBytes());
    }

    @Override
    public TableQuota tableQuota() {
        return ownHeap.get().tables(senderBytes).min(limits.quotaOfOthers());
    }

    @Override
    public long unpackedBytesMax() {
        return HeapBudgets.unpackedBytesMax(tableQuota());
    }

    @Override
    public void askOthers() {
        askOthers.run();
    }

    /** Members may have different limits for pushes, and an entry that a member cannot store would prevent it from storing any later one. */
    @Override
    public Optional<String> refusesEntryBecause(int bytes) {
        return limits.entry()
                .filter(limit -> bytes > limit.bytes())
                .map(limit -> "it takes " + bytes + " bytes in the log, and node " + limit.smallest() + " can store "
                        + limit.bytes() + "; push less at a time, or give all nodes the same --push.max-body-size");
    }

    @Override
    public boolean knowsEntryLimits() {
        return limits.entry().isPresent();
    }

    @Override
    public int commonFormat() {
        return limits.entry().map(WriteLimits.EntryLimit::format).orElse(0);
    }

    @Override
    public Optional<String> refusesPushesBecause() {
        return limits.refusal();
    }

    /** Whether pushes are refused, as far as this node knows. */
    public boolean refusesPushes() {
        Decision latest = received;
        return limits.refusal().isPresent() || (latest.refused && System.nanoTime() - latest.atNanos < VALID_NANOS);
    }

    void decide(LocalState local, DiskSpacePolicy.Voter own, List<MemberStatus> others, LeaderTerm tenure) {
        limits = WriteLimits.of(local, own, others, tenure, senderBytes);
    }

    /** Records the decision of the leader. A decision from an earlier term is ignored. */
    public synchronized void receive(boolean refused, long term) {
        if (term >= received.term) {
            received = new Decision(refused, term, System.nanoTime());
        }
    }
}
