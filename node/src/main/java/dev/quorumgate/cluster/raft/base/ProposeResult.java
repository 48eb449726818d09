package dev.quorumgate.cluster.raft.base;

import com.google.protobuf.ByteString;

/** The result of one attempt to replicate a batch. */
public sealed interface ProposeResult {
    /** A rejected proposal, which definitely did not change the log. The {@code reason} is human-readable. */
    sealed interface Refused extends ProposeResult {
        String reason();
    }

    /**
     * The batch is durable on a quorum and has been applied on the leader.
     *
     * @param outcomes the encoded {@code quorumgate.log.v1.Outcomes}, with one outcome per command
     */
    record Applied(ByteString outcomes) implements ProposeResult {}

    /** The batch was not appended to the log, and no more specific result applies. */
    record NotAppended(String reason) implements Refused {}

    /** The leader cannot decode the batch, so retries with the same leader also fail. */
    record Unreadable(String reason) implements Refused {}

    /** The batch was rejected because it would store data while too many members are out of space. */
    record NoSpace(String reason) implements Refused {}

    /** The outcome is unknown: the batch may already be in the log, or may be appended later. */
    record Unknown(String reason) implements ProposeResult {}
}
