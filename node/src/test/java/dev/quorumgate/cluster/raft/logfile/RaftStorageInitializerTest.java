package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.AllowAllAdmission;
import dev.quorumgate.cluster.raft.InProcessPeerLink;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.TestSettings;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that Ratis accepts storage directories that we create from a snapshot, without a log. Runs real Ratis members
 * in this process.
 */
@Tag("slow")
class RaftStorageInitializerTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final long TIMEOUT_SECONDS = 60;
    private static final long TERM = 7;

    @TempDir
    Path directory;

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Map<String, RaftNode> nodes = new LinkedHashMap<>();
    private StateView stored = StateView.EMPTY;

    @AfterEach
    void close() throws IOException {
        for (RaftNode node : nodes.values()) {
            node.close();
        }
    }

    @Test
    void singleNodeStartsAndRestartsFromInitializedStorage() throws Exception {
        InitialMembers singleNode = createMembers(1);
        assertStartsFromSnapshot(singleNode);
        List<String> written = pushAndDumpState("a");

        nodes.values().iterator().next().close();
        nodes.clear();
        start(singleNode.members().get(0), singleNode);

        assertThat(dumpWithoutIndex(read(node("n1")))).isEqualTo(written);
        assertThat(pushAndDumpState("b")).isNotEqualTo(written);
    }

    @Test
    void threeNodesStartFromInitializedStorage() throws Exception {
        assertStartsFromSnapshot(createMembers(3));
    }

    private void assertStartsFromSnapshot(InitialMembers members) throws Exception {
        for (Member member : members.members()) {
            writeDirectory(member, members);
        }
        for (Member member : members.members()) {
            start(member, members);
        }
        for (RaftNode node : nodes.values()) {
            StateView read = read(node);
            assertThat(dumpWithoutIndex(read)).isEqualTo(dumpWithoutIndex(stored));
            assertThat(read.position().appliedIndex())
                    .isGreaterThan(stored.position().appliedIndex());
        }

        List<String> written = pushAndDumpState("first");
        for (RaftNode node : nodes.values()) {
            assertThat(dumpWithoutIndex(read(node))).isEqualTo(written);
            assertThat(node.status().orElseThrow().members().voters()).isEqualTo(members.members());
        }
        assertThat(faults).isEmpty();
    }

    private List<String> pushAndDumpState(String job) throws Exception {
        RaftNode last = new ArrayList<>(nodes.values()).get(nodes.size() - 1);
        Outcome outcome = last.commandLog()
                .append(TestPushes.put(
                        TestPushes.key(job), TestPushes.family("m", MetricType.GAUGE, TestPushes.metric(1))))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(outcome).isEqualTo(Outcome.ACCEPTED);
        return dumpWithoutIndex(read(last));
    }

    private void writeDirectory(Member member, InitialMembers members) throws IOException {
        List<Batch> log = new RandomLog(5, 20).generateBatches(60);
        Path scratch = directory.resolve("scratch-" + member.name());
        try (GroupStore store = GroupStore.open(scratch, CLUSTER.toString())) {
            StateView view = store.load().view();
            for (Batch batch : log) {
                view = CommandExecutor.apply(view, batch).next();
            }
            StateView last = view;
            RaftStorageInitializer.initializeFromSnapshot(
                    dataDirectory(member),
                    CLUSTER,
                    members,
                    TERM,
                    last.position().appliedIndex(),
                    target -> store.checkpoint(last, TERM, target));
            stored = last;
        }
    }

    private Path dataDirectory(Member member) {
        return directory.resolve(member.name());
    }

    private void start(Member self, InitialMembers members) throws IOException {
        RaftSettings settings = new TestSettings(self, dataDirectory(self))
                .initialMembers(members)
                .build();
        RaftNode node = new RaftNode(
                settings,
                new InProcessPeerLink(nodes),
                Clock.systemUTC(),
                (fault, detail) -> faults.add(fault + " " + detail),
                new AllowAllAdmission(),
                unloaded -> {},
                () -> "starting");
        node.start(CLUSTER);
        nodes.put(self.name(), node);
    }

    private RaftNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private StateView read(RaftNode node) throws Exception {
        await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .until(() -> node.status().orElseThrow().leader().isPresent());
        return node.readLinearizable().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static List<String> dumpWithoutIndex(StateView view) {
        List<String> lines = new ArrayList<>(TestStateViews.dump(view));
        lines.set(0, view.position().sequence() + " " + view.position().comparableHash());
        return lines;
    }

    private static InitialMembers createMembers(int count) {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            members.add(new Member("n" + i, "127.0.0.1", FreePorts.allocate(), i));
        }
        return new InitialMembers(members);
    }
}
