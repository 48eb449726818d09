package dev.quorumgate.cluster.raft;

import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.storage.directory.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds {@link RaftSettings}. By default, the node is the only member of a new cluster. */
public final class TestSettings {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    private final Member self;
    private final Path storage;
    private Optional<InitialMembers> initialMembers;
    private RaftSettings.JoinState joinState = RaftSettings.JoinState.MEMBER;
    private Duration electionTimeout = Duration.ofMillis(500);
    private int commandBytesMax = 1 << 20;
    private long snapshotEntries = 20_000;
    private long snapshotLogBytes = 64 << 20;

    public TestSettings(Member self, Path storage) {
        this.self = self;
        this.storage = storage;
        this.initialMembers = Optional.of(new InitialMembers(List.of(self)));
    }

    /** Returns a member with free loopback ports. */
    public static Member member(String id) {
        return new Member(NodeId.of(id), "127.0.0.1:" + FreePorts.allocate(), "127.0.0.1:" + FreePorts.allocate());
    }

    public TestSettings initialMembers(InitialMembers members) {
        initialMembers = Optional.of(members);
        return this;
    }

    /** Configures a node that joins an existing cluster instead of being an initial member. */
    public TestSettings joinState(RaftSettings.JoinState state) {
        initialMembers = Optional.empty();
        joinState = state;
        return this;
    }

    public TestSettings electionTimeout(Duration timeout) {
        electionTimeout = timeout;
        return this;
    }

    public TestSettings snapshotEntries(long entries) {
        snapshotEntries = entries;
        return this;
    }

    public TestSettings snapshotLogBytes(long bytes) {
        snapshotLogBytes = bytes;
        return this;
    }

    public TestSettings commandBytesMax(int bytes) {
        commandBytesMax = bytes;
        return this;
    }

    public RaftSettings build() {
        return new RaftSettings(
                self,
                initialMembers,
                joinState,
                false,
                self.host(),
                self.raftPort(),
                Optional.empty(),
                LocalCallers.EVERYONE,
                storage,
                commandBytesMax,
                REQUEST_TIMEOUT,
                REQUEST_TIMEOUT,
                electionTimeout,
                snapshotEntries,
                snapshotLogBytes);
    }
}
