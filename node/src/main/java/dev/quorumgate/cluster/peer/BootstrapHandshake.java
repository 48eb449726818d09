package dev.quorumgate.cluster.peer;

import dev.quorumgate.proto.peer.GreetReply;
import dev.quorumgate.proto.peer.GreetRequest;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;

/** Answers greetings of starting members, and remembers the data directory of each. Thread-safe. @see InitialBootstrap */
public final class BootstrapHandshake {
    private final NodeIdentity own;
    private final boolean hasBackup;
    private volatile boolean isConfirmed;

    /** @param hasBackup whether a new cluster has to begin with a backup */
    public BootstrapHandshake(NodeIdentity own, boolean hasBackup) {
        this.hasBackup = hasBackup;
        this.own = own;
    }

    /** Records that this node takes part in a cluster from now on. */
    void begin(String clusterId) throws IOException {
        own.become(identity -> identity.in(clusterId).founding());
    }

    /** Records that a majority has confirmed that this node is current. */
    public void confirmed() {
        isConfirmed = true;
    }

    /** Such a node welcomes no member, because the others would begin an empty cluster. */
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
        // Later members have not met the first ones, and none of these starts a new cluster.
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

    /** an older version on this data directory greets with the id of the cluster */
    private static boolean isOfTheSame(String greeting, DataDirectory.Identity identity) {
        return greeting.equals(identity.greetingId()) || greeting.equals(identity.clusterId());
    }

    /**
     * Remembers the data directory of a member that answered our greeting.
     *
     * @throws IOException if it had another data directory before: it has lost that one, and must not be mistaken for the old
     *     member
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
