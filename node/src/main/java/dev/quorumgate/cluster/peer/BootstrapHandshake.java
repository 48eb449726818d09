package dev.quorumgate.cluster.peer;

import dev.quorumgate.proto.peer.GreetReply;
import dev.quorumgate.proto.peer.GreetRequest;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;

/**
 * Responds to the handshakes of starting members, and stores each member's data directory ID (its incarnation).
 * {@link InitialBootstrap} explains the protocol. Thread-safe.
 */
public final class BootstrapHandshake {
    private final NodeIdentity localIdentity;
    private final boolean hasBackup;
    private volatile boolean isConfirmed;

    /**
     * Creates the handshake handler.
     *
     * @param hasBackup true if a new cluster must be restored from a backup
     */
    public BootstrapHandshake(NodeIdentity localIdentity, boolean hasBackup) {
        this.hasBackup = hasBackup;
        this.localIdentity = localIdentity;
    }

    /** Records in the data directory that this node is now a member of the given cluster. */
    void recordBootstrapComplete(String clusterId) throws IOException {
        localIdentity.update(identity -> identity.withClusterId(clusterId).asActiveMember());
    }

    /** Records that a quorum has confirmed that this node is up to date. */
    public void recordQuorumConfirmation() {
        isConfirmed = true;
    }

    /**
     * Returns whether this node has yet to restore its initial backup. Until then it rejects all handshakes, because
     * the other members would bootstrap an empty cluster.
     */
    public boolean isRestorePending() {
        return hasBackup && !localIdentity.get().hasCluster();
    }

    DataDirectory.Identity identity() {
        return localIdentity.get();
    }

    synchronized GreetReply handleRequest(GreetRequest request) throws IOException {
        DataDirectory.Identity identity = localIdentity.get();
        GreetReply.Builder reply = GreetReply.newBuilder()
                .setNodeId(identity.node())
                .setInitialMembers(identity.initialMembers())
                .setIncarnation(identity.incarnation())
                .setClusterId(identity.clusterId())
                .setStage(bootstrapStage(identity));
        // A member that joined later has had no handshake with the initial members, none of which may bootstrap a new
        // cluster.
        boolean joinedLater = identity.id().suffix().isPresent();
        boolean hasJoined = identity.origin() == DataDirectory.Identity.Origin.JOINED && identity.hasParticipated();
        if (isRestorePending() || (!request.getClusterId().equals(identity.handshakeId()) && !hasJoined)) {
            return reply.setVerdict(GreetReply.Verdict.OTHER_MEMBERS).build();
        }
        if (request.getNodeId().equals(identity.node())) {
            return reply.setVerdict(GreetReply.Verdict.OTHER_NODE).build();
        }
        String storedIncarnation = localIdentity.readMemberDirectoryIds().get(request.getNodeId());
        if (storedIncarnation == null ? joinedLater : !storedIncarnation.equals(request.getIncarnation())) {
            return reply.setVerdict(GreetReply.Verdict.OTHER_INCARNATION)
                    .setIncarnation(storedIncarnation == null ? "" : storedIncarnation)
                    .build();
        }
        localIdentity.recordMemberDirectoryId(request.getNodeId(), request.getIncarnation());
        return reply.setVerdict(GreetReply.Verdict.WELCOME).build();
    }

    private GreetReply.Stage bootstrapStage(DataDirectory.Identity identity) {
        if (!identity.hasParticipated()) {
            return GreetReply.Stage.BEGINNING;
        }
        return isConfirmed ? GreetReply.Stage.CONFIRMED : GreetReply.Stage.MEMBER;
    }

    /**
     * Stores the data directory ID of a member that responded to this node's handshake.
     *
     * @throws IOException if a different ID is already stored: the node has lost its data, and must not be mistaken for
     *     the original member
     */
    synchronized void storeMemberDirectoryId(GreetReply response) throws IOException {
        String storedIncarnation = localIdentity.readMemberDirectoryIds().get(response.getNodeId());
        if (storedIncarnation != null && !storedIncarnation.equals(response.getIncarnation())) {
            throw new IOException("member '" + response.getNodeId() + "' has a different data directory ("
                    + response.getIncarnation() + ") than the one this node has recorded for it (" + storedIncarnation
                    + "): it has lost its data. Put its old data directory back, or replace it: quorumgate member replace "
                    + response.getNodeId());
        }
        localIdentity.recordMemberDirectoryId(response.getNodeId(), response.getIncarnation());
    }

    GreetRequest buildRequest() {
        DataDirectory.Identity identity = localIdentity.get();
        return GreetRequest.newBuilder()
                .setClusterId(identity.handshakeId())
                .setNodeId(identity.node())
                .setIncarnation(identity.incarnation())
                .setInitialMembers(identity.initialMembers())
                .build();
    }
}
