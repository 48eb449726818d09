package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The outcomes of each node's most recent batches, kept to deduplicate retries. A node
 * retries a batch if it gets no response. The leader's in-memory cache usually detects the retry, but not after a
 * restart or a snapshot. The limits are part of the log format. Immutable.
 */
public final class AppliedBatches {
    static final AppliedBatches EMPTY = new AppliedBatches(SortedTree.empty(CodePointOrder.INSTANCE), 0);

    /** The number of batches tracked per node process. */
    public static final int CALLS_MAX = 64;

    public static final int PROPOSERS_MAX = 32;
    private static final int REASON_LENGTH_MAX = 200;
    private static final int REASONS_MAX = 4;

    /** The call ID of an applied batch, and the outcomes of its commands. */
    public record AppliedBatch(long id, List<Outcome> outcomes) {}

    /**
     * A node process that proposes batches. A restarted node is a new proposer.
     *
     * @param sequence the sequence number of the proposer's latest command
     * @param calls the batches with the highest call IDs, in ascending order
     */
    public record Proposer(String id, long sequence, List<AppliedBatch> calls) {
        /** Returns a hash that excludes the outcomes, because their messages differ between versions. */
        long hash() {
            long hash = Hash64.mix(Hash64.of(id), sequence);
            for (AppliedBatch call : calls) {
                hash = Hash64.mix(hash, call.id);
            }
            return hash;
        }
    }

    private final SortedTree<String, Proposer> proposers;
    private final long hash;

    private AppliedBatches(SortedTree<String, Proposer> proposers, long hash) {
        this.proposers = proposers;
        this.hash = hash;
    }

    public SortedTree<String, Proposer> proposers() {
        return proposers;
    }

    /**
     * Returns the outcomes for a batch that was already applied, or empty if the batch is to be applied.
     *
     * @param rejectsOld whether a batch that is older than all tracked ones gets 504. The leader's cache has not found
     *     it, so it is almost certainly new, but a total must never take that risk
     */
    public Optional<List<Outcome>> outcomesOf(Batch.Origin origin, boolean rejectsOld) {
        List<AppliedBatch> calls = batchesOf(origin);
        for (AppliedBatch call : calls) {
            if (call.id == origin.callId() && call.outcomes.size() == origin.commandCount()) {
                return Optional.of(call.outcomes);
            }
        }
        return rejectsOld && calls.size() == CALLS_MAX && origin.callId() < calls.get(0).id
                ? Optional.of(Collections.nCopies(origin.commandCount(), new Outcome.RetryTooLate()))
                : Optional.empty();
    }

    public AppliedBatches with(Batch.Origin origin, List<Outcome> outcomes, long sequence) {
        List<AppliedBatch> calls = new ArrayList<>(batchesOf(origin));
        calls.add(new AppliedBatch(origin.callId(), truncateReasons(outcomes)));
        calls.sort(Comparator.comparingLong(AppliedBatch::id));
        if (calls.size() > CALLS_MAX) {
            calls.remove(0);
        }
        AppliedBatches next = with(new Proposer(origin.sender(), sequence, List.copyOf(calls)));
        return next.proposers.size() > PROPOSERS_MAX ? next.withoutOldest() : next;
    }

    public AppliedBatches with(Proposer proposer) {
        Proposer old = proposers.get(proposer.id);
        return new AppliedBatches(
                proposers.with(proposer.id, proposer), hash + proposer.hash() - (old == null ? 0 : old.hash()));
    }

    long hash() {
        return hash;
    }

    private List<AppliedBatch> batchesOf(Batch.Origin origin) {
        Proposer proposer = proposers.get(origin.sender());
        return proposer == null ? List.of() : proposer.calls;
    }

    private AppliedBatches withoutOldest() {
        List<Proposer> candidates = new ArrayList<>();
        proposers.forEachEntry((id, proposer) -> candidates.add(proposer));
        Proposer oldest = Collections.min(candidates, Comparator.comparingLong(Proposer::sequence));
        return new AppliedBatches(proposers.without(oldest.id), hash - oldest.hash());
    }

    /**
     * Truncates or drops the rejection reasons and warnings. A batch may have hundreds of long ones, which are rarely needed
     * again.
     */
    private static List<Outcome> truncateReasons(List<Outcome> outcomes) {
        List<Outcome> kept = new ArrayList<>(outcomes);
        int reasons = 0;
        int notices = 0;
        for (int i = 0; i < kept.size(); i++) {
            if (kept.get(i) instanceof Outcome.Rejected rejected) {
                kept.set(
                        i,
                        new Outcome.Rejected(
                                rejected.cause(), truncateReason(rejected.reason(), reasons++), rejected.position()));
            } else if (kept.get(i) instanceof Outcome.Exported exported
                    && !exported.refused().isEmpty()) {
                Reason reason = truncateReason(exported.refused().reasons().get(0), reasons++);
                kept.set(
                        i,
                        new Outcome.Exported(
                                new RefusedPoints(exported.refused().count(), List.of(reason)),
                                exported.cause(),
                                exported.evictedSenderPoints(),
                                List.of()));
            } else if (kept.get(i) instanceof Outcome.Exported exported
                    && !exported.warnings().isEmpty()
                    && notices++ >= REASONS_MAX) {
                kept.set(
                        i,
                        new Outcome.Exported(
                                exported.refused(), exported.cause(), exported.evictedSenderPoints(), List.of()));
            } else if (Hint.isPresentIn(Hint.MetricNotice.class, kept.get(i)) && notices++ >= REASONS_MAX) {
                kept.set(i, Outcome.ACCEPTED);
            }
        }
        return List.copyOf(kept);
    }

    private static Reason truncateReason(Reason reason, int earlierReasons) {
        return earlierReasons < REASONS_MAX
                ? reason.truncate(REASON_LENGTH_MAX)
                : Reason.of("the reason was lost with the leader; send the request again to see it");
    }
}
