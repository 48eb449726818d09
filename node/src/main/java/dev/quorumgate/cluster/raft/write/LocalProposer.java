package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.raft.apply.GroupStateMachine;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.raft.ratis.Division;
import dev.quorumgate.common.concurrent.PauseWatch;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Decides whether this node can append a batch to the log. Calls may overlap. */
public final class LocalProposer {
    /** Long enough to read all requests that arrived while this node was paused. */
    private static final Duration AFTER_A_PAUSE = Duration.ofMillis(200);

    /** At least the number of bytes that Ratis and the leader's time add to an entry. */
    private static final int SPARE_BYTES = 1024;

    private final Division division;
    private final GroupStateMachine stateMachine;
    private final WriteAdmission space;

    /** Whether this leader has requested the reports of the others since it last had none. */
    private volatile boolean hasAsked;

    private final int entryBytesMax;
    private final EntryAppender appender;

    /** @param entryBytesMax size of the largest log entry that this node can store */
    public LocalProposer(
            Division division,
            GroupStateMachine stateMachine,
            WriteAdmission space,
            int entryBytesMax,
            EntryAppender appender) {
        this.appender = appender;
        this.stateMachine = stateMachine;
        this.entryBytesMax = entryBytesMax;
        this.division = division;
        this.space = space;
    }

    /** Never completes exceptionally. */
    public CompletableFuture<ProposeResult> propose(Proposal proposal) {
        if (!division.isReadyLeader()) {
            return CompletableFuture.completedFuture(new ProposeResult.NotAppended(notLeading()));
        }
        // The sender may have given it up during the pause. A sender that still waits sends it again.
        if (PauseWatch.ofThisProcess().endedWithin(AFTER_A_PAUSE)) {
            return CompletableFuture.completedFuture(
                    new ProposeResult.NotAppended("the leader was paused and has just resumed"));
        }
        int bytes = proposal.entry().length + SPARE_BYTES;
        boolean isKnown = space.knowsEntryLimits();
        if (!isKnown && !hasAsked) {
            space.askOthers(); // they are asked every second anyway, which is too late for the first pushes
        }
        hasAsked = !isKnown;
        boolean isReadByAll = CommandCodec.formatOf(proposal.entry()) <= stateMachine.formatForAll();
        if (!isKnown && !(isReadByAll && bytes <= RaftSettings.entryBytesMax(0))) {
            return CompletableFuture.completedFuture(
                    new ProposeResult.NotAppended("the leader does not know yet whether the others can store it"));
        }
        if (!isReadByAll) {
            return CompletableFuture.completedFuture(
                    new ProposeResult.Unreadable(
                            "a member runs an earlier version, which cannot read it, or does not answer; 'quorumgate status' shows which"));
        }
        Optional<String> tooLarge = bytes > entryBytesMax
                ? Optional.of("it takes " + bytes + " bytes in the log, and the leader can store " + entryBytesMax
                        + "; push less at a time, or give all nodes the same --push.max-body-size")
                : space.refusesEntryBecause(bytes);
        if (tooLarge.isPresent()) {
            return CompletableFuture.completedFuture(new ProposeResult.Unreadable(tooLarge.get()));
        }
        Optional<String> noSpace = space.refusesPushesBecause();
        if (noSpace.isPresent() && stores(proposal)) {
            return CompletableFuture.completedFuture(new ProposeResult.NoSpace(noSpace.get()));
        }
        return appender.append(proposal);
    }

    private static boolean stores(Proposal proposal) {
        try {
            return CommandCodec.stores(proposal.entry());
        } catch (IOException e) {
            return true; // it is not ours; it was checked before that it can be read
        }
    }

    private String notLeading() {
        return division.leader()
                .map(leader -> leader.id().equals(division.self())
                        ? "this node was elected and is catching up"
                        : "this node does not lead, it takes " + leader.name() + " for the leader")
                .orElse("this node knows no leader");
    }
}
