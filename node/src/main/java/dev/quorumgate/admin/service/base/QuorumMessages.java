package dev.quorumgate.admin.service.base;

import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.cluster.model.QuorumSafety;

/** Converts {@link QuorumSafety} and {@link QuorumChange} to protobuf messages. */
public final class QuorumMessages {
    private QuorumMessages() {}

    public static dev.quorumgate.proto.admin.QuorumSafety toProto(QuorumSafety safety) {
        return dev.quorumgate.proto.admin.QuorumSafety.newBuilder()
                .setVoters(safety.voters())
                .setMajority(safety.quorumSize())
                .setSoundVoters(safety.healthy())
                .setFullVoters(safety.diskFull())
                .setDivergedVoters(safety.diverged())
                .setTolerance(safety.tolerance())
                .build();
    }

    public static dev.quorumgate.proto.admin.QuorumChange toProto(QuorumChange change) {
        return dev.quorumgate.proto.admin.QuorumChange.newBuilder()
                .setBefore(toProto(change.before()))
                .setAfter(toProto(change.after()))
                .addAllVotersAfter(change.votersAfter())
                .build();
    }
}
