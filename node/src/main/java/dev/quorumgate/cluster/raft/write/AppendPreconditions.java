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
    private static final Duration REJECT_AFTER_PAUSE = Duration.ofMillis(200);

    /** An upper bound for the bytes that Ratis and the leader's timestamp add to an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 1024;

    private final RatisDivision division;
    private final ClusterLogFormat commonFormat;
    private final WriteAdmission admission;
    private final int entryBytesMax;

    /** True if the other members' entry size limits are unknown, and their reports have already been requested. */
    private volatile boolean hasRequestedReports;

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
    public Optional<ProposeResult.Refused> checkBatch(Proposal batch) {
        if (!division.isReadyLeader()) {
            return Optional.of(new ProposeResult.NotAppended(notLeaderMessage()));
        }
        // The sender may have abandoned the batch during the pause. A sender that is still waiting retries.
        if (PauseDetector.ofThisProcess().wasPausedWithin(REJECT_AFTER_PAUSE)) {
            return Optional.of(new ProposeResult.NotAppended("the leader was paused and has just resumed"));
        }
        return checkMembersCanStore(batch)
                .or(() -> admission.isClockSettled()
                        ? Optional.empty()
                        : Optional.of(new ProposeResult.NotAppended("the leader is waiting for a quorum's clocks")))
                .or(() -> admission
                        .pushRejectionReason()
                        .filter(reason -> storesData(batch))
                        .map(ProposeResult.NoSpace::new));
    }

    /** Returns a rejection unless every member can read the batch's log format and store an entry of its size. */
    private Optional<ProposeResult.Refused> checkMembersCanStore(Proposal batch) {
        int bytes = batch.entry().length + ENTRY_OVERHEAD_BYTES;
        boolean areLimitsKnown = admission.hasEntryLimits();
        if (!areLimitsKnown && !hasRequestedReports) {
            admission.requestMemberLimits(); // the regular poll, once per second, is too late for the first pushes
        }
        hasRequestedReports = !areLimitsKnown;
        boolean isReadableByAll = commonFormat.isKnown() && CommandCodec.formatOf(batch.entry()) <= commonFormat.get();
        if (!areLimitsKnown && !(isReadableByAll && bytes <= RaftSettings.entryBytesMax(0))) {
            return Optional.of(new ProposeResult.NotAppended(
                    "the leader does not know yet whether the other members can store it"));
        }
        if (!isReadableByAll) {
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
                .entryRejectionReason(bytes)
                .or(() -> checkFitsInHeap(batch))
                .map(ProposeResult.Unreadable::new);
    }

    /**
     * Returns an error message if the uncompressed batch is too large for any member's heap. A member that ran out of
     * memory on an entry would do so again at every startup. A batch that would fit into the log uncompressed is always
     * accepted.
     */
    private Optional<String> checkFitsInHeap(Proposal batch) {
        int bytes = batch.uncompressedBytes();
        if ((bytes <= entryBytesMax && admission.entryRejectionReason(bytes).isEmpty())
                || bytes <= admission.uncompressedBytesMax()) {
            return Optional.empty();
        }
        return Optional.of("each member has to hold " + bytes
                + " bytes for it, but the member with the least memory can hold only "
                + admission.uncompressedBytesMax()
                + "; push less at a time, or give all nodes more memory (" + Alarm.HEAP_SETTING + ")");
    }

    private static boolean storesData(Proposal batch) {
        try {
            return CommandCodec.storesData(batch.entry());
        } catch (IOException e) {
            return true; // not encoded by us, since its log format has already been checked
        }
    }

    private String notLeaderMessage() {
        return division.leader()
                .map(leader -> leader.id().equals(division.self())
                        ? "this node was elected and is catching up"
                        : "this node is not the leader; it believes that " + leader.name() + " is")
                .orElse("this node has no known leader");
    }
}
