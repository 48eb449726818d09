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
    private final NodeIdentity own;
    private final boolean hasBackup;
    private volatile boolean isConfirmed;

    /**
     * Creates the handshake handler.
     *
     * @param hasBackup true if a new cluster must be restored from a backup
     */
    public BootstrapHandshake(NodeIdentity own, boolean hasBackup) {
        this.hasBackup = hasBackup;
        this.own = own;
    }

    /** Records in the data directory that this node is now a member of the given cluster. */
    void begin(String clusterId) throws IOException {
        own.become(identity -> identity.in(clusterId).founding());
    }

    /** Records that a quorum has confirmed that this node is up to date. */
    public void confirmed() {
        isConfirmed = true;
    }

    /**
     * Returns whether this node has yet to restore its initial backup. Until then it rejects all handshakes, because
     * the other members would bootstrap an empty cluster.
     */
    public boolean mustRestore() {
        return hasBackup && !own.get().hasCluster();
    }

    DataDirectory.Identity identity() {
        return own.get();
    }

    synchronized GreetReply greet(GreetRequest caller) throws IOException {
        DataDirectory.Identity identity = own.get();
        GreetReply.Builder reply = GreetReply.newBuilder()
                .setNodeId(identity.node())
                .setInitialMembers(identity.initialMembers())
                .setIncarnation(identity.incarnation())
                .setClusterId(identity.clusterId())
                .setStage(stage(identity));
        // A member that joined later has had no handshake with the initial members, none of which may bootstrap a new
        // cluster.
        boolean cameLater = identity.id().suffix().isPresent();
        boolean hasJoined = identity.origin() == DataDirectory.Identity.Origin.JOINED && identity.founded();
        if (mustRestore() || (!isOfTheSame(caller.getClusterId(), identity) && !hasJoined)) {
            return reply.setVerdict(GreetReply.Verdict.OTHER_MEMBERS).build();
        }
        if (caller.getNodeId().equals(identity.node())) {
            return reply.setVerdict(GreetReply.Verdict.OTHER_NODE).build();
        }
        String known = own.knownMembers().get(caller.getNodeId());
        if (known == null ? cameLater : !known.equals(caller.getIncarnation())) {
            return reply.setVerdict(GreetReply.Verdict.OTHER_INCARNATION)
                    .setIncarnation(known == null ? "" : known)
                    .build();
        }
        own.rememberMember(caller.getNodeId(), caller.getIncarnation());
        return reply.setVerdict(GreetReply.Verdict.WELCOME).build();
    }

    private GreetReply.Stage stage(DataDirectory.Identity identity) {
        if (!identity.founded()) {
            return GreetReply.Stage.BEGINNING;
        }
        return isConfirmed ? GreetReply.Stage.CONFIRMED : GreetReply.Stage.MEMBER;
    }

    /**
     * Returns whether the ID in a handshake matches this node's handshake ID, or its cluster ID, which a downgraded
     * node sends instead.
     */
    private static boolean isOfTheSame(String greeting, DataDirectory.Identity identity) {
        return greeting.equals(identity.greetingId()) || greeting.equals(identity.clusterId());
    }

    /**
     * Stores the data directory ID of a member that responded to this node's handshake.
     *
     * @throws IOException if a different ID is already stored: the node has lost its data, and must not be mistaken for
     *     the original member
     */
    synchronized void remember(GreetReply response) throws IOException {
        String known = own.knownMembers().get(response.getNodeId());
        if (known != null && !known.equals(response.getIncarnation())) {
            throw new IOException("member '" + response.getNodeId() + "' has a different data directory ("
                    + response.getIncarnation() + ") than the one this node has recorded for it (" + known
                    + "): it has lost its data. Put its old data directory back, or replace it: quorumgate member replace "
                    + response.getNodeId());
        }
        own.rememberMember(response.getNodeId(), response.getIncarnation());
    }

    GreetRequest request() {
        DataDirectory.Identity identity = own.get();
        return GreetRequest.newBuilder()
                .setClusterId(identity.greetingId())
                .setNodeId(identity.node())
                .setIncarnation(identity.incarnation())
                .setInitialMembers(identity.initialMembers())
                .build();
    }
}
