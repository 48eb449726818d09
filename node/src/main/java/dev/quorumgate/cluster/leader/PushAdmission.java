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
    private static final long DECISION_TTL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long trashBytes;
    private final long senderBytes;
    private final Supplier<NodeReport.Heap> localHeap;
    private final QuorumClock clock;
    private final Runnable pollMembers;
    private volatile WriteLimits limits = WriteLimits.UNKNOWN;
    private volatile LeaderDecision leaderDecision = new LeaderDecision(false, -1, System.nanoTime());

    private record LeaderDecision(boolean refused, long term, long atNanos) {}

    /**
     * Creates an instance whose write limits are not yet known.
     *
     * @param trashBytes the value of {@code --storage.trash-size}
     * @param senderBytes the value of {@code --otlp.sender-memory}
     * @param pollMembers polls the other members for their status reports immediately
     */
    public PushAdmission(
            long trashBytes,
            long senderBytes,
            Supplier<NodeReport.Heap> localHeap,
            QuorumClock clock,
            Runnable pollMembers) {
        this.clock = clock;
        this.senderBytes = senderBytes;
        this.localHeap = localHeap;
        this.trashBytes = trashBytes;
        this.pollMembers = pollMembers;
    }

    /**
     * Returns the trash size limit. It also applies while pushes are rejected, when jobs still delete their groups and
     * operators delete in a hurry. The quota of a full heap is small enough for a deletion to free memory.
     */
    @Override
    public long trashBytesMax() {
        return Math.min(trashBytes, tableQuota().trashBytes());
    }

    @Override
    public TableQuota tableQuota() {
        return localHeap.get().tableQuota(senderBytes).min(limits.peerQuota());
    }

    @Override
    public long uncompressedBytesMax() {
        return HeapBudgets.uncompressedBytesMax(tableQuota());
    }

    @Override
    public void requestMemberLimits() {
        pollMembers.run();
    }

    /**
     * Returns why a log entry of this size is rejected, or empty if all voters can store it. Members may have different
     * size limits, and an oversized entry would block all further replication to a member.
     */
    @Override
    public Optional<String> entryRejectionReason(int bytes) {
        return limits.entry()
                .filter(limit -> bytes > limit.bytes())
                .map(limit -> "it takes " + bytes + " bytes in the log, and node " + limit.limitingVoter()
                        + " can store " + limit.bytes()
                        + "; push less at a time, or give all nodes the same --push.max-body-size");
    }

    @Override
    public boolean hasEntryLimits() {
        return limits.entry().isPresent();
    }

    @Override
    public boolean isClockSettled() {
        return clock.isSettled();
    }

    @Override
    public int commonFormat() {
        return limits.entry().map(WriteLimits.EntryLimit::format).orElse(0);
    }

    @Override
    public Optional<String> pushRejectionReason() {
        return limits.refusal();
    }

    /** Returns whether the cluster is rejecting pushes, as far as this node knows. */
    public boolean isRejectingPushes() {
        LeaderDecision latest = leaderDecision;
        return limits.refusal().isPresent()
                || (latest.refused && System.nanoTime() - latest.atNanos < DECISION_TTL_NANOS);
    }

    void updateLimits(
            LocalState local, DiskSpacePolicy.Voter localVoter, List<MemberStatus> others, LeaderTerm leaderTerm) {
        limits = WriteLimits.of(local, localVoter, others, leaderTerm, senderBytes);
    }

    /** Records whether the leader is rejecting pushes. Ignores a decision from an earlier term. */
    public synchronized void recordLeaderDecision(boolean refused, long term) {
        if (term >= leaderDecision.term) {
            leaderDecision = new LeaderDecision(refused, term, System.nanoTime());
        }
    }
}
