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

/**
 * Publishes the {@link WriteLimits} to the write path. On a follower, tracks whether the leader is rejecting pushes.
 * Thread-safe.
 */
public final class PushAdmission implements WriteAdmission {
    /** How long the leader's decision to reject pushes remains valid. The leader resends the decision every second. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long trashBytes;
    private final long senderBytes;
    private final Supplier<NodeReport.Heap> ownHeap;
    private final Runnable askOthers;
    private volatile WriteLimits limits = WriteLimits.UNKNOWN;
    private volatile Decision received = new Decision(false, -1, System.nanoTime());

    private record Decision(boolean refused, long term, long atNanos) {}

    /**
     * Creates an instance whose write limits are not yet known.
     *
     * @param trashBytes the value of {@code --storage.trash-size}
     * @param senderBytes the value of {@code --otlp.sender-memory}
     * @param askOthers polls the other members for their status reports immediately
     */
    public PushAdmission(long trashBytes, long senderBytes, Supplier<NodeReport.Heap> ownHeap, Runnable askOthers) {
        this.senderBytes = senderBytes;
        this.ownHeap = ownHeap;
        this.trashBytes = trashBytes;
        this.askOthers = askOthers;
    }

    /**
     * Returns the trash size limit, which is 0 while pushes are rejected, because operators then delete groups to free
     * space.
     */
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

    /**
     * Returns why a log entry of this size is rejected, or empty if all voters can store it. Members may have different
     * size limits, and an oversized entry would block all further replication to a member.
     */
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

    /** Returns whether the cluster is rejecting pushes, as far as this node knows. */
    public boolean refusesPushes() {
        Decision latest = received;
        return limits.refusal().isPresent() || (latest.refused && System.nanoTime() - latest.atNanos < VALID_NANOS);
    }

    void decide(LocalState local, DiskSpacePolicy.Voter own, List<MemberStatus> others, LeaderTerm tenure) {
        limits = WriteLimits.of(local, own, others, tenure, senderBytes);
    }

    /** Records whether the leader is rejecting pushes. Ignores a decision from an earlier term. */
    public synchronized void receive(boolean refused, long term) {
        if (term >= received.term) {
            received = new Decision(refused, term, System.nanoTime());
        }
    }
}
