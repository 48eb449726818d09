package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.raft.apply.ClusterLogFormat;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.common.concurrent.PauseDetector;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The checks that a batch must pass before this node appends it to the log. Thread-safe. */
public final class AppendPreconditions {
    /**
     * How long batches are rejected after a process pause: long enough to read all requests that arrived during the
     * pause.
     */
    private static final Duration AFTER_A_PAUSE = Duration.ofMillis(200);

    /** An upper bound for the bytes that Ratis and the leader's timestamp add to an entry. */
    private static final int SPARE_BYTES = 1024;

    private final RatisDivision division;
    private final ClusterLogFormat commonFormat;
    private final WriteAdmission admission;
    private final int entryBytesMax;

    /** True if the other members' entry size limits are unknown, and their reports have already been requested. */
    private volatile boolean hasAsked;

    /**
     * Creates the checks.
     *
     * @param entryBytesMax the size of the largest log entry that this node can store
     */
    public AppendPreconditions(
            RatisDivision division, ClusterLogFormat commonFormat, WriteAdmission admission, int entryBytesMax) {
        this.division = division;
        this.commonFormat = commonFormat;
        this.admission = admission;
        this.entryBytesMax = entryBytesMax;
    }

    /** Returns the reason to reject the batch, or empty if the batch may be appended. */
    public Optional<ProposeResult.Refused> refusal(Proposal batch) {
        if (!division.isReadyLeader()) {
            return Optional.of(new ProposeResult.NotAppended(notLeading()));
        }
        // The sender may have abandoned the batch during the pause. A sender that is still waiting retries.
        if (PauseDetector.ofThisProcess().endedWithin(AFTER_A_PAUSE)) {
            return Optional.of(new ProposeResult.NotAppended("the leader was paused and has just resumed"));
        }
        return unfitForAMember(batch)
                .or(() -> admission
                        .refusesPushesBecause()
                        .filter(reason -> stores(batch))
                        .map(ProposeResult.NoSpace::new));
    }

    /** Returns a rejection unless every member can read the batch's log format and store an entry of its size. */
    private Optional<ProposeResult.Refused> unfitForAMember(Proposal batch) {
        int bytes = batch.entry().length + SPARE_BYTES;
        boolean isKnown = admission.knowsEntryLimits();
        if (!isKnown && !hasAsked) {
            admission.askOthers(); // the regular poll, once per second, is too late for the first pushes
        }
        hasAsked = !isKnown;
        boolean isReadByAll = CommandCodec.formatOf(batch.entry()) <= commonFormat.get();
        if (!isKnown && !(isReadByAll && bytes <= RaftSettings.entryBytesMax(0))) {
            return Optional.of(new ProposeResult.NotAppended(
                    "the leader does not know yet whether the other members can store it"));
        }
        if (!isReadByAll) {
            return Optional.of(
                    new ProposeResult.Unreadable(
                            "a member runs an earlier version, which cannot read it, or does not respond; 'quorumgate status' shows which"));
        }
        if (bytes > entryBytesMax) {
            return Optional.of(new ProposeResult.Unreadable(
                    "it takes " + bytes + " bytes in the log, and the leader can store " + entryBytesMax
                            + "; push less at a time, or give all nodes the same --push.max-body-size"));
        }
        return admission
                .refusesEntryBecause(bytes)
                .or(() -> unfitForAHeap(batch))
                .map(ProposeResult.Unreadable::new);
    }

    /**
     * Returns an error message if the uncompressed batch is too large for any member's heap. A member that ran out of
     * memory on an entry would do so again at every startup. A batch that would fit into the log uncompressed is always
     * accepted.
     */
    private Optional<String> unfitForAHeap(Proposal batch) {
        int bytes = batch.unpackedBytes();
        if ((bytes <= entryBytesMax && admission.refusesEntryBecause(bytes).isEmpty())
                || bytes <= admission.unpackedBytesMax()) {
            return Optional.empty();
        }
        return Optional.of("each member has to hold " + bytes
                + " bytes for it, but the member with the least memory can hold only " + admission.unpackedBytesMax()
                + "; push less at a time, or give all nodes more memory (" + Alarm.HEAP_SETTING + ")");
    }

    private static boolean stores(Proposal batch) {
        try {
            return CommandCodec.stores(batch.entry());
        } catch (IOException e) {
            return true; // not encoded by us, since its log format has already been checked
        }
    }

    private String notLeading() {
        return division.leader()
                .map(leader -> leader.id().equals(division.self())
                        ? "this node was elected and is catching up"
                        : "this node is not the leader; it believes that " + leader.name() + " is")
                .orElse("this node has no known leader");
    }
}
