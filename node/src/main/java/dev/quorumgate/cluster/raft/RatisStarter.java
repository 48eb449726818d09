package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.raft.apply.GroupStateMachine;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.logfile.AppliedIndexFile;
import dev.quorumgate.cluster.raft.logfile.LogCheck;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.cluster.raft.logfile.StoredConfiguration;
import dev.quorumgate.cluster.raft.ratis.RatisPeers;
import dev.quorumgate.cluster.raft.ratis.RatisProperties;
import dev.quorumgate.cluster.raft.ratis.RatisTls;
import dev.quorumgate.cluster.raft.workaround.AppendReplyInterceptor;
import dev.quorumgate.cluster.raft.workaround.BoundedAppenders;
import dev.quorumgate.cluster.raft.workaround.CacheEvictionStopper;
import dev.quorumgate.cluster.raft.workaround.RaftPortFilter;
import dev.quorumgate.cluster.raft.workaround.RatisNameResolver;
import dev.quorumgate.cluster.raft.workaround.VoteFile;
import dev.quorumgate.cluster.raft.workaround.VoteFileRepair;
import dev.quorumgate.cluster.raft.workaround.VotingPeriod;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the Raft files in the data directory, and starts the Ratis server as a voter or as a listener (non-voter). */
final class RatisStarter {
    private static final Logger logger = LoggerFactory.getLogger(RatisStarter.class);

    private static final int FRAME_BYTES_MAX = 16;

    private final UUID clusterId;
    private final RaftSettings settings;
    private final int entryBytesMax;

    private final Supplier<GroupStateMachine> stateMachines;
    private final Supplier<FencingState> fencingState;

    private RatisStarter(
            UUID clusterId,
            RaftSettings settings,
            Supplier<GroupStateMachine> stateMachines,
            Supplier<FencingState> fencingState,
            int largestEntryBytes) {
        this.fencingState = fencingState;
        this.stateMachines = stateMachines;
        this.clusterId = clusterId;
        this.settings = settings;
        // The log may contain entries written under a higher limit. Ratis also counts the length and checksum fields.
        this.entryBytesMax = Math.max(settings.entryBytesMax(), largestEntryBytes + FRAME_BYTES_MAX);
    }

    /** A running Ratis server and its state machine. */
    record StartedServer(RaftServer server, GroupStateMachine stateMachine, VotingPeriod voting) {
        void close() throws IOException {
            stateMachine.markClosing();
            try (server) {
                CacheEvictionStopper.stop(server);
            }
        }
    }

    /**
     * Exposes the local log indexes to the Raft port filter, which is created before the server. The log appears empty
     * until the server is set.
     */
    private static final class LocalLog implements AppendReplyInterceptor.LogIndexes {
        private final RaftGroupId groupId;
        private final GroupStateMachine stateMachine;
        private volatile @Nullable RaftServer server;

        LocalLog(RaftGroupId groupId, GroupStateMachine stateMachine) {
            this.groupId = groupId;
            this.stateMachine = stateMachine;
        }

        @Override
        public long commitIndex() {
            return readLogIndex(RaftLog::getLastCommittedIndex);
        }

        @Override
        public long flushIndex() {
            return stateMachine.durableIndex(readLogIndex(RaftLog::getFlushIndex));
        }

        private long readLogIndex(ToLongFunction<RaftLog> getter) {
            return division().map(each -> getter.applyAsLong(each.getRaftLog())).orElse(-1L);
        }

        Optional<RaftServer.Division> division() {
            RaftServer currentServer = server;
            try {
                return currentServer == null ? Optional.empty() : Optional.of(currentServer.getDivision(groupId));
            } catch (IOException e) {
                return Optional.empty(); // the server has stopped
            }
        }
    }

    /**
     * Checks the Raft log, repairs its metadata if necessary, and starts the Ratis server.
     *
     * @param stateMachines creates a state machine for each server, because a joining node may have to restart the
     *     server
     * @throws IOException if the port is in use, or the data directory is corrupt or inaccessible; the message says
     *     which
     */
    static StartedServer start(
            UUID clusterId,
            RaftSettings settings,
            Supplier<GroupStateMachine> stateMachines,
            Supplier<FencingState> fencingState)
            throws IOException {
        RatisNameResolver.install();
        int largestEntryBytes = LogCheck.run(
                settings.storage(), clusterId.toString(), settings.self().id());
        StoredConfiguration.restore(settings.storage(), clusterId.toString(), settings.self());
        Path group = DataLayout.raftGroupDirectory(settings.storage(), clusterId.toString());
        if (VoteFileRepair.isNeeded(group)) {
            VoteFileRepair.repair(
                    settings,
                    group,
                    OfflineRaftStorage.of(settings.storage(), clusterId.toString())
                            .lastTerm());
        }
        RatisStarter starter = new RatisStarter(clusterId, settings, stateMachines, fencingState, largestEntryBytes);
        if (starter.shouldStartAsVoter()) {
            return starter.startServer(RatisProperties.of(settings, starter.entryBytesMax));
        }
        StartedServer started = starter.startServer(RatisProperties.forNonVoter(settings, starter.entryBytesMax));
        if (starter.isRunningAsNonVoter(started.server())) {
            return started;
        }
        boolean isExcluded = starter.isAbsentFromConfiguration(started.server());
        started.close();
        if (isExcluded && settings.joinState() == RaftSettings.JoinState.JOINING) {
            // An earlier attempt to add this node was canceled, so its log lists only other members, and Ratis would
            // never make it a voter. Deleting the log is safe: no leader counts this node before the entry that adds
            // it, and the log lacks that entry.
            logger.info("discarding data that this node received before it became a member");
            starter.deleteLog();
            return starter.startServer(RatisProperties.forNonVoter(settings, starter.entryBytesMax));
        }
        return starter.startServer(
                RatisProperties.of(settings, starter.entryBytesMax)); // the log tail makes it a voter
    }

    private StartedServer startServer(RaftProperties properties) throws IOException {
        GroupStateMachine stateMachine = stateMachines.get();
        LocalLog log = new LocalLog(groupId(), stateMachine);
        RaftPortFilter portFilter = new RaftPortFilter(
                settings.self().id(),
                settings.tls().map(RatisTls::new),
                log::division,
                log,
                stateMachine::currentTerm,
                stateMachine::isVoteWriteBlocked);
        VotingPeriod voting = new VotingPeriod(() -> fencingState.get().quorumSyncLatency());
        stateMachine.setLeaderChangeListener(voting::onLeaderChange);
        // The transport reads this timeout once, for votes and other unary calls. Appenders read it later.
        TimeDuration requestTimeout = RaftServerConfigKeys.Rpc.requestTimeout(properties);
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties, requestTimeout.add(VotingPeriod.DURATION_MAX.toSeconds(), TimeUnit.SECONDS));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RatisPeers.toPeerId(settings.self().id()))
                .setGroup(RaftGroup.valueOf(groupId(), initialPeers()))
                .setStateMachine(stateMachine)
                .setProperties(voting.extendTimeouts(BoundedAppenders.install(properties)))
                .setParameters(portFilter.buildServerParameters(
                        new InetSocketAddress(settings.listenHost(), settings.listenPort()),
                        settings.localCallers(),
                        () -> fencingState.get().isFenced(),
                        voting))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        RaftServerConfigKeys.Rpc.setRequestTimeout(server.getProperties(), requestTimeout);
        log.server = server;
        StartedServer started = new StartedServer(server, stateMachine, voting);
        try {
            server.start();
            voting.install(server.getDivision(groupId()), stateMachine.voteFile());
            requireNoLogGap(server.getDivision(groupId()), stateMachine);
            return started;
        } catch (IOException | RuntimeException e) {
            started.close();
            throw toStartupException(e);
        }
    }

    /**
     * Returns the peers that Ratis uses until it reads a configuration from its log or metadata. A joining node gets
     * only itself as a listener, which neither votes nor requests votes. With no peers at all, the server could never
     * become a voter.
     *
     * <p>Ratis 3.3.0 also reverts to these peers after a snapshot, until the log reaches the snapshot's configuration.
     * An initial member therefore gets the stored configuration, because it may have bootstrapped alone.
     */
    private List<RaftPeer> initialPeers() throws IOException {
        if (settings.initialMembers().isEmpty()) {
            return List.of(RatisPeers.toListenerPeer(settings.self()));
        }
        ClusterConfiguration members = StoredConfiguration.read(settings.storage(), clusterId.toString())
                .orElse(new ClusterConfiguration(
                        -1, settings.initialMembers().get().members(), List.of()));
        return members.allMembers().stream()
                .map(member -> members.isVoter(member.id())
                        ? RatisPeers.toRaftPeer(member)
                        : RatisPeers.toListenerPeer(member))
                .toList();
    }

    /** Returns whether this node is a voter, as far as is known before Ratis reads the log. */
    private boolean shouldStartAsVoter() throws IOException {
        return settings.initialMembers().isPresent()
                || settings.joinState() == RaftSettings.JoinState.MOVING
                || StoredConfiguration.read(settings.storage(), clusterId.toString())
                        .filter(members -> members.isVoter(settings.self().id()))
                        .isPresent();
    }

    private boolean isRunningAsNonVoter(RaftServer server) throws IOException {
        DivisionInfo info = server.getDivision(groupId()).getInfo();
        return info.getLifeCycleState() == LifeCycle.State.RUNNING && info.isListener();
    }

    /** Returns whether the configuration in the Raft log excludes this node. */
    private boolean isAbsentFromConfiguration(RaftServer server) throws IOException {
        return server.getDivision(groupId())
                        .getRaftConf()
                        .getPeer(
                                RatisPeers.toPeerId(settings.self().id()), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                == null;
    }

    /**
     * Fails if entries are missing between the snapshot and the log. Ratis would otherwise wait for them forever, and
     * still vote.
     */
    private void requireNoLogGap(RaftServer.Division division, GroupStateMachine stateMachine) throws IOException {
        long startIndex = division.getRaftLog().getStartIndex();
        if (startIndex > stateMachine.appliedIndex().get() + 1) {
            throw new IOException(
                    "the log in '" + DataLayout.raftDirectory(settings.storage()) + "' starts at index " + startIndex
                            + ", the newest snapshot ends at "
                            + stateMachine.appliedIndex().get() + ". "
                            + DataLayout.SNAPSHOT_REMEDY);
        }
    }

    /** Extracts the message of a startup failure, which Ratis wraps in several exceptions. */
    private IOException toStartupException(Throwable failure) {
        Throwable rootCause = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException && cause.getMessage() != null) {
                return new IOException(cause.getMessage(), failure);
            }
            rootCause = cause;
        }
        return new IOException(
                "cannot replicate with the log in '" + DataLayout.raftDirectory(settings.storage()) + "': " + rootCause,
                failure);
    }

    /** Deletes the log, and keeps the term and the vote. */
    private void deleteLog() throws IOException {
        Path group = DataLayout.raftGroupDirectory(settings.storage(), clusterId.toString());
        new AppliedIndexFile(group).allowEmptyLog();
        // Delete the configuration first: without a log and a snapshot, it would look like data loss.
        StoredConfiguration.delete(group);
        WorkingCopy.deleteRecursively(DataLayout.snapshotsDirectory(group));
        try (Stream<Path> files = Files.list(DataLayout.logDirectory(group))) {
            for (Path file :
                    files.filter(each -> !each.endsWith(VoteFile.FILE_NAME)).toList()) {
                WorkingCopy.deleteRecursively(file);
            }
        }
    }

    private RaftGroupId groupId() {
        return RaftGroupId.valueOf(clusterId);
    }
}
