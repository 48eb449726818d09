package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.peer.BootstrapHandshake;
import dev.quorumgate.cluster.peer.ClusterDiscovery;
import dev.quorumgate.cluster.peer.InitialBootstrap;
import dev.quorumgate.cluster.peer.JoinLoop;
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.logfile.RaftDirectory;
import dev.quorumgate.cluster.raft.logfile.StoredConfiguration;
import dev.quorumgate.config.FlagDisplayValues;
import dev.quorumgate.config.MemberListParser;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node take part in its cluster, depending on its data directory and its flags: the node creates a cluster with others, returns to its
 * cluster, or joins one. Also marks the data directory when the node is removed.
 */
public final class ClusterBootstrap {
    private static final Logger logger = LoggerFactory.getLogger(ClusterBootstrap.class);

    /** The other members ask every second, and must connect first. */
    private static final Duration FOREIGN_REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private final NodeConfig.Cluster flags;
    private final NodeIdentity own;
    private final PeerClient client;
    private final BootstrapHandshake handshake;
    private final JoinLoop joining;

    public ClusterBootstrap(
            NodeConfig.Cluster flags,
            NodeIdentity own,
            PeerClient client,
            BootstrapHandshake handshake,
            JoinLoop.Software software) {
        this.flags = flags;
        this.own = own;
        this.client = client;
        this.handshake = handshake;
        this.joining = new JoinLoop(flags.join(), self(), software, own, client);
    }

    /** This node with the addresses that the others use or will use. */
    public Member self() {
        return new Member(
                own.get().id(), flags.self().raftAddress(), flags.self().adminAddress());
    }

    /** The first members of the cluster; empty for a node that joined, or whose flags do not name them. */
    public Optional<InitialMembers> founders() {
        return isFounder() && flags.join().isEmpty() ? Optional.of(flags.initialMembers()) : Optional.empty();
    }

    public RaftSettings.JoinState joinState() {
        DataDirectory.Identity identity = own.get();
        if (!identity.isJoining()) {
            return RaftSettings.JoinState.MEMBER;
        }
        return identity.previousId().isPresent() ? RaftSettings.JoinState.MOVING : RaftSettings.JoinState.JOINING;
    }

    /** Whether this node created its cluster alone. A restored node does not count: it has data, and continues without the old members. */
    public boolean beganEmpty() {
        return own.get().origin() == DataDirectory.Identity.Origin.FOUNDED
                && own.get().beganAlone();
    }

    /**
     * If the data directory may replace a lost one, and other members may know this node, waits for their requests before the node
     * starts its own cluster. Pushes are held meanwhile.
     */
    public void awaitForeignMembership(
            ForeignMembership foreignMembership, FlagDisplayValues shown, Consumer<String> progress)
            throws IOException, InterruptedException {
        boolean isKnownToOthers =
                !shown.all().getOrDefault("cluster.advertise-address", "").isEmpty()
                        || !Member.isLoopback(flags.self().host());
        if (beganEmpty()
                && isKnownToOthers
                && !RaftDirectory.of(own.directory(), own.clusterId()).showsUse()) {
            progress.accept("bootstrap is waiting for members that may already know this node");
            foreignMembership.await(FOREIGN_REQUEST_TIMEOUT);
        }
    }

    /**
     * Lets a node without a cluster ask the other members whether it has to join them, or to restore its backup.
     *
     * @throws RestartBootstrapException in both cases
     */
    public void searchCluster(boolean hasBackup, Consumer<String> progress)
            throws RestartBootstrapException, InterruptedException {
        if (own.get().founded() || founders().isEmpty() || !(flags.autoJoins() || hasBackup)) {
            return;
        }
        boolean isEmpty = !own.get().hasCluster();
        boolean mustRestore = handshake.mustRestore();
        boolean exists =
                new ClusterDiscovery(flags.initialMembers(), handshake, client).findsCluster(!mustRestore, progress);
        if (exists && isEmpty && flags.autoJoins()) {
            throw new RestartBootstrapException(
                    flags.initialMembers().except(flags.self().name()));
        }
        if (!exists && mustRestore) {
            throw new RestartBootstrapException(List.of());
        }
    }

    /** Marks the data directory when this node was removed, and passes all faults on. */
    public NodeFaults markingRemoval(NodeFaults faults) {
        return (fault, detail) -> {
            if (fault == NodeFaults.Fault.REMOVED) {
                try {
                    own.become(identity -> identity.removed(detail));
                } catch (IOException e) {
                    logger.error("cannot record in the data directory that this member was removed", e);
                }
            }
            faults.report(fault, detail);
        };
    }

    /**
     * Waits until this node may take part, and starts it.
     *
     * @param start starts it in the cluster with this id
     * @param progress called with what it waits for
     * @throws IOException if it must not; the message says why and what to do
     */
    public void begin(RaftNode node, Start start, Consumer<String> progress) throws IOException, InterruptedException {
        if (own.get().isJoining()) {
            joining.awaitCluster(progress);
            startRaft(start);
            joining.awaitAdmission(node::isMember, progress);
            logger.info("this node is now a member of cluster {}", own.clusterId());
            return;
        }
        if (!flags.join().isEmpty()) {
            if (!flags.autoJoins()) {
                logger.info("--cluster.join has no effect: the data directory belongs to cluster {}", own.clusterId());
            }
            if (beganAlone()) {
                // It may have created its own cluster although it was meant to join another one.
                joining.refuseIfForeign();
            }
        }
        ClusterConfiguration members =
                StoredConfiguration.read(own.directory(), own.clusterId()).orElse(ClusterConfiguration.NONE);
        Optional<InitialMembers> founders = founders().or(() -> foundersIn(members));
        if (founders.isEmpty()) {
            startRaft(start);
            LogFormatBarrier.await(node, client, false);
            return;
        }
        InitialBootstrap firstStart = new InitialBootstrap(founders.get(), handshake, client);
        boolean isReturning = own.get().founded();
        if (isReturning) {
            firstStart.requireKnown(name -> isFounder(name, members));
        } else {
            firstStart.await(progress);
        }
        startRaft(start);
        keepGreeting(firstStart, node);
        LogFormatBarrier.await(node, client, !isReturning);
    }

    /** Reads the founders from the log, because with {@code --cluster.join} the flags do not name them. */
    private Optional<InitialMembers> foundersIn(ClusterConfiguration members) {
        if (!isFounder() || !own.get().founded()) {
            return Optional.empty();
        }
        String list = members.all().stream()
                .filter(member -> member.id().suffix().isEmpty())
                .map(Member::toString)
                .collect(Collectors.joining(","));
        return MemberListParser.parse(list, problem -> {});
    }

    /** Whether the cluster began with this member, by its Raft id. */
    private boolean isFounder() {
        DataDirectory.Identity identity = own.get();
        return identity.origin() != DataDirectory.Identity.Origin.JOINED
                && identity.id().suffix().isEmpty();
    }

    private boolean beganAlone() {
        DataDirectory.Identity identity = own.get();
        return identity.origin() != DataDirectory.Identity.Origin.JOINED
                && identity.initialMembers().isEmpty();
    }

    /** Starts a node. */
    public interface Start {
        void start(UUID clusterId) throws IOException;
    }

    /** Marks the directory before Ratis starts. It has the term and the vote of Raft before that. */
    private void startRaft(Start start) throws IOException {
        if (!own.get().isUsed()) {
            RaftDirectory.of(own.directory(), own.clusterId()).prepare();
            own.become(DataDirectory.Identity::used);
        }
        start.start(UUID.fromString(own.clusterId()));
    }

    private static void keepGreeting(InitialBootstrap firstStart, RaftNode node) {
        Thread greeting = new Thread(
                () -> {
                    try {
                        firstStart.greetTheRest(name -> isFounder(name, node.configuration()), logger::warn);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "greeting");
        greeting.setDaemon(true);
        greeting.start();
    }

    private static boolean isFounder(String name, ClusterConfiguration members) {
        return members.index() < 0
                || members.all().stream().anyMatch(member -> member.id().equals(NodeId.of(name)));
    }
}
