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
 * Connects a starting node to its cluster. Depending on its data directory and flags, the node bootstraps a new
 * cluster, rejoins its cluster, or joins an existing cluster. Also records the node's removal in the data directory.
 */
public final class ClusterBootstrap {
    private static final Logger logger = LoggerFactory.getLogger(ClusterBootstrap.class);

    /** How long to wait for a request from another cluster. Members poll every second, and must connect first. */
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

    /** Returns the local member, with its advertised addresses. */
    public Member self() {
        return new Member(
                own.get().id(), flags.self().raftAddress(), flags.self().adminAddress());
    }

    /** Returns the cluster's initial members, or empty if this node joined later or its flags do not list them. */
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

    /**
     * Returns whether this node bootstrapped an empty single-node cluster. A restored node does not count, because it
     * has data and continues without the old members.
     */
    public boolean beganEmpty() {
        return own.get().origin() == DataDirectory.Identity.Origin.FOUNDED
                && own.get().beganAlone();
    }

    /**
     * Waits briefly for requests from an existing cluster before this node starts a single-node cluster. Applies only
     * if the data directory may replace a lost directory and other members may know this node's address. Pushes wait in
     * the meantime.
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
     * Asks the other initial members whether the cluster already exists, if this node has not completed bootstrap.
     *
     * @throws RestartBootstrapException if this node must join the existing cluster, or restore its backup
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

    /**
     * Returns a fault handler that records this node's removal in the data directory, and delegates every fault to
     * {@code faults}.
     */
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
     * Waits until this node may participate in its cluster, and starts Raft.
     *
     * @param start starts Raft once the cluster ID is known
     * @param progress receives a description of what the node is waiting for
     * @throws IOException if the node must not participate; the message gives the reason and the remedy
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
                // The node may have bootstrapped its own cluster although it was meant to join another.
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

    /**
     * Derives the initial members from the stored Raft configuration, because with {@code --cluster.join} the flags do
     * not list them.
     */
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

    /** Returns whether this node is an initial member of its cluster and still has its original Raft ID. */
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

    /** Starts the Raft server for the given cluster ID. */
    public interface Start {
        void start(UUID clusterId) throws IOException;
    }

    /**
     * Starts Raft. On first use, persists the term and vote, and then marks the data directory as used, before Ratis
     * starts.
     */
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
