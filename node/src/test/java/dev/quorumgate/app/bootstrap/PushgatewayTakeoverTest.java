package dev.quorumgate.app.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.MemoryLog;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Summary;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.TakeoverMarkerFile;
import dev.quorumgate.storage.pushgateway.GobFiles;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PushgatewayTakeoverTest {
    private final MemoryLog log = new MemoryLog();
    private final List<String> progress = new ArrayList<>();

    @TempDir
    Path volume;

    @Test
    void interruptedTakeoverIsRetriedUntilComplete() throws Exception {
        NodeConfig config = configWithFile(GobFiles.of(GobFiles.group("a", 5, "m")));
        PushgatewayTakeover.findPending(config).orElseThrow().markPending();
        Files.createFile(config.storage().resolve("identity")); // startup then fails

        PushgatewayTakeover.findPending(config).orElseThrow().run(log, log, progress::add);

        assertThat(storedGroup("a").pushTimeNanos()).isEqualTo(5_000_000_000L);
        assertThat(PushgatewayTakeover.findPending(config)).isEmpty();
    }

    @Test
    void warnsIfPersistenceFileWasNotImported() throws Exception {
        NodeConfig config = configWithFile(GobFiles.of(GobFiles.group("a", 5, "m")));
        Path file = config.pushgatewayFile().orElseThrow();
        Path movedFile = Files.move(file, volume.resolve("aside"));
        PushgatewayTakeover.findPending(config).orElseThrow().run(log, log, progress::add);
        Files.createFile(config.storage().resolve("identity"));
        Files.move(movedFile, file);

        assertThat(startupWarnings(config)).singleElement().asString().contains("quorumgate import " + file);
        new TakeoverMarkerFile(config.storage()).markCompleted(file);
        assertThat(startupWarnings(config)).isEmpty();
        Files.write(file, GobFiles.of());
        assertThat(startupWarnings(config)).hasSize(1);
    }

    private static List<String> startupWarnings(NodeConfig config) throws IOException {
        try (LogCapture logs = LogCapture.open()) {
            assertThat(PushgatewayTakeover.findPending(config)).isEmpty();
            return logs.events().stream().map(Object::toString).toList();
        }
    }

    @Test
    void joiningMemberSkipsImportIfClusterNeverImported() throws Exception {
        NodeConfig config = configWithFile(GobFiles.of(GobFiles.group("a", 5, "m")), "--cluster.join=127.0.0.1:1");

        PushgatewayTakeover.findPending(config).orElseThrow().run(log, log, progress::add);

        assertThat(log.latestView().byKey().isEmpty()).isTrue();
    }

    @Test
    void waitsForPeerToFinishTakeover() throws Exception {
        NodeReport done = SampleReport.of("n2").build();
        NodeReport busy =
                new NodeReport(done.message().toBuilder().setTakingOver(true).build());
        Iterator<NodeReport> reports = List.of(busy, busy, done).iterator();

        PushgatewayTakeover.findPending(configWithFile(GobFiles.of()))
                .orElseThrow()
                .awaitOtherMembers(
                        () -> CompletableFuture.completedFuture(new ClusterView(
                                SampleReport.MEMBERS, Map.of(done.self().id(), reports.next()), Map.of())),
                        progress::add);

        assertThat(reports).isExhausted();
        assertThat(progress).singleElement().asString().contains("member n2");
    }

    @Test
    void importsGroupWithConflictingMetrics() throws Exception {
        PushgatewayGroup group = GobFiles.group("a", 5, "m", "x_count");
        List<MetricFamily> families = new ArrayList<>(group.families());
        families.add(MetricFamily.newBuilder()
                .setName("x")
                .setType(MetricType.SUMMARY)
                .addMetric(Metric.newBuilder().setSummary(Summary.getDefaultInstance()))
                .build());

        PushgatewayTakeover.findPending(configWithFile(GobFiles.of(group.withFamilies(families))))
                .orElseThrow()
                .run(log, log, progress::add);

        assertThat(storedGroup("a").familyNames()).containsExactly("m", "x", "x_count");
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "raft"})
    void skipsTakeoverForPreviouslyUsedDataDirectory(String entry) throws Exception {
        NodeConfig config = configWithFile(new byte[] {1, 2, 3});
        Files.createFile(config.storage().resolve(entry));

        assertThat(PushgatewayTakeover.findPending(config)).isEmpty();
    }

    @Test
    void ignoresGroupAndSeriesLimits() throws Exception {
        PushgatewayGroup[] groups = IntStream.range(0, 600)
                .mapToObj(i -> GobFiles.group("job" + i, 5, "m", "ü.x"))
                .toArray(PushgatewayGroup[]::new);

        PushgatewayTakeover.findPending(
                        configWithFile(GobFiles.of(groups), "--limit.groups=1", "--limit.series-per-push=1"))
                .orElseThrow()
                .run(log, log, progress::add);

        assertThat(log.latestView().pushedSeriesCount()).isEqualTo(1200);
    }

    @Test
    void skipsOnlyMetricsThatCannotBeStored() throws Exception {
        PushgatewayTakeover.findPending(configWithFile(GobFiles.of(GobFiles.group("a", 5, "", "m", "quorumgate_x"))))
                .orElseThrow()
                .run(log, log, progress::add);

        assertThat(storedGroup("a").familyNames()).containsExactly("m");
        assertThat(storedGroup("a").isLastPushSuccessful()).isTrue();
    }

    @Test
    void retriesWhileClusterHasNoLeader() throws Exception {
        AtomicInteger failures = new AtomicInteger(2);
        CommandLog flaky = (command, waited, isWanted) -> failures.getAndDecrement() > 0
                ? CompletableFuture.failedFuture(new NotAppendedException("no leader"))
                : log.append(command);

        PushgatewayTakeover.findPending(configWithFile(GobFiles.of(GobFiles.group("a", 5, "m"))))
                .orElseThrow()
                .run(log, flaky, progress::add);

        assertThat(storedGroup("a").familyNames()).containsExactly("m");
        assertThat(progress).last().asString().contains("is waiting", "no leader");
    }

    @Test
    void oversizedGroupErrorMentionsMaxBodySizeFlag() throws Exception {
        NodeConfig config =
                configWithFile(GobFiles.of(GobFiles.group("a", 5, "m".repeat(2000))), "--push.max-body-size=1KiB");

        assertThatIOException()
                .isThrownBy(() -> PushgatewayTakeover.findPending(config))
                .withMessageContainingAll("{job=\"a\"}", "--push.max-body-size");
    }

    @Test
    void gateBlocksReadsAndWritesUntilOpened() {
        StartupGate gate = new StartupGate(() -> "taking over");
        CompletableFuture<Outcome> write =
                gate.wrap((CommandLog) log, Duration.ofMinutes(1)).append(new Command.Wipe());
        CompletableFuture<StateView> read =
                gate.wrap(log, () -> StateView.EMPTY, Duration.ofMinutes(1)).readLinearizable();

        assertThatThrownBy(gate.wrap((CommandLog) log, Duration.ZERO).append(new Command.Wipe())::join)
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("taking over");
        assertThat(List.of(write, read)).noneMatch(CompletableFuture::isDone);
        gate.open();
        assertThat(write).succeedsWithin(Duration.ofMinutes(1));
        assertThat(read).succeedsWithin(Duration.ofMinutes(1));
    }

    private Group storedGroup(String job) {
        return Objects.requireNonNull(log.latestView().byKey().get(GroupingKey.ofJob(job)));
    }

    private NodeConfig configWithFile(byte[] file, String... flags) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add("--persistence.file=" + Files.write(volume.resolve("pg.data"), file));
        NodeConfig config =
                NodeConfigReader.read(arguments, Map.of("QUORUMGATE_DEFAULT_STORAGE_PATH", volume + "/none"));
        Files.createDirectories(config.storage());
        return config;
    }
}
