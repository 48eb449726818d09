package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.AnyWrite;
import dev.quorumgate.cluster.raft.Neighbours;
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
import dev.quorumgate.state.view.Views;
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
    void startsAClusterOfOneAndRestartsIt() throws Exception {
        InitialMembers alone = members(1);
        begins(alone);
        List<String> written = write("a");

        nodes.values().iterator().next().close();
        nodes.clear();
        start(alone.all().get(0), alone);

        assertThat(withoutIndex(read(node("n1")))).isEqualTo(written);
        assertThat(write("b")).isNotEqualTo(written);
    }

    @Test
    void startsAClusterOfThree() throws Exception {
        begins(members(3));
    }

    private void begins(InitialMembers members) throws Exception {
        for (Member member : members.all()) {
            writeDirectory(member, members);
        }
        for (Member member : members.all()) {
            start(member, members);
        }
        for (RaftNode node : nodes.values()) {
            StateView read = read(node);
            assertThat(withoutIndex(read)).isEqualTo(withoutIndex(stored));
            assertThat(read.position().appliedIndex())
                    .isGreaterThan(stored.position().appliedIndex());
        }

        List<String> written = write("first");
        for (RaftNode node : nodes.values()) {
            assertThat(withoutIndex(read(node))).isEqualTo(written);
            assertThat(node.status().orElseThrow().members().voters()).isEqualTo(members.all());
        }
        assertThat(faults).isEmpty();
    }

    private List<String> write(String job) throws Exception {
        RaftNode last = new ArrayList<>(nodes.values()).get(nodes.size() - 1);
        Outcome outcome = last.commandLog()
                .append(TestPushes.put(
                        TestPushes.key(job), TestPushes.family("m", MetricType.GAUGE, TestPushes.metric(1))))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(outcome).isEqualTo(Outcome.ACCEPTED);
        return withoutIndex(read(last));
    }

    private void writeDirectory(Member member, InitialMembers members) throws IOException {
        List<Batch> log = new RandomLog(5, 20).batches(60);
        Path scratch = directory.resolve("scratch-" + member.name());
        try (GroupStore store = GroupStore.open(scratch, CLUSTER.toString())) {
            StateView groups = store.load().groups();
            for (Batch batch : log) {
                groups = CommandExecutor.apply(groups, batch).next();
            }
            StateView last = groups;
            RaftStorageInitializer.write(
                    storage(member),
                    CLUSTER,
                    members,
                    TERM,
                    last.position().appliedIndex(),
                    target -> store.checkpoint(last, TERM, target));
            stored = last;
        }
    }

    private Path storage(Member member) {
        return directory.resolve(member.name());
    }

    private void start(Member self, InitialMembers members) throws IOException {
        RaftSettings settings =
                new TestSettings(self, storage(self)).founders(members).build();
        RaftNode node = new RaftNode(
                settings,
                new Neighbours(nodes),
                Clock.systemUTC(),
                (fault, detail) -> faults.add(fault + " " + detail),
                new AnyWrite(),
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
        return node.linearizable().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static List<String> withoutIndex(StateView groups) {
        List<String> lines = new ArrayList<>(Views.dump(groups));
        lines.set(0, groups.position().sequence() + " " + groups.position().comparableHash());
        return lines;
    }

    private static InitialMembers members(int count) {
        List<Member> all = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            all.add(new Member("n" + i, "127.0.0.1", FreePorts.take(), i));
        }
        return new InitialMembers(all);
    }
}
