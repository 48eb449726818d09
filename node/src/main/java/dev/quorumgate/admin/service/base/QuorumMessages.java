package dev.quorumgate.admin.service.base;

import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.cluster.model.QuorumSafety;

/** Converts {@link QuorumSafety} and {@link QuorumChange} to protobuf messages. */
public final class QuorumMessages {
    private QuorumMessages() {}

    public static dev.quorumgate.proto.admin.QuorumSafety message(QuorumSafety safety) {
        return dev.quorumgate.proto.admin.QuorumSafety.newBuilder()
                .setVoters(safety.voters())
                .setMajority(safety.majority())
                .setSoundVoters(safety.healthy())
                .setFullVoters(safety.full())
                .setTolerance(safety.tolerance())
                .build();
    }

    public static dev.quorumgate.proto.admin.QuorumChange message(QuorumChange change) {
        return dev.quorumgate.proto.admin.QuorumChange.newBuilder()
                .setBefore(message(change.before()))
                .setAfter(message(change.after()))
                .addAllVotersAfter(change.votersAfter())
                .build();
    }
}
