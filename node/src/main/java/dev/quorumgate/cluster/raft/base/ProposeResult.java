package dev.quorumgate.cluster.raft.base;

import com.google.protobuf.ByteString;

/** The result of one attempt to replicate a batch. */
public sealed interface ProposeResult {
    /** This attempt has certainly not changed the log; {@code reason} is for people. */
    sealed interface Refused extends ProposeResult {
        String reason();
    }

    /**
     * On disk on a majority and applied on the leader.
     *
     * @param outcomes encoded {@code quorumgate.log.v1.Outcomes}, one for each command
     */
    record Applied(ByteString outcomes) implements ProposeResult {}

    /** Not stored; nothing more is known. */
    record NotAppended(String reason) implements Refused {}

    /** The leader cannot read the batch, so other attempts with this leader fail, too. */
    record Unreadable(String reason) implements Refused {}

    /** Refused because it would store something, and too many members have no space. */
    record NoSpace(String reason) implements Refused {}

    /** The batch may be in the log, now or later. */
    record Unknown(String reason) implements ProposeResult {}
}
