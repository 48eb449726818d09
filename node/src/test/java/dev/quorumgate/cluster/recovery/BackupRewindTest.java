package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomExports;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.RandomRunLog;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.StoreLoader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that rewinding a backup whose timestamps are in the future yields the state that a correct clock would have
 * produced.
 */
class BackupRewindTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
    private static final Instant FUTURE = NOW.plus(Duration.ofDays(30));

    @TempDir
    Path temp;

    /**
     * The comparison ignores the IDs of unfinished runs, because rewinding leaves them unchanged for deleted groups.
     */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
    void rewoundStateEqualsLogReplayedAtCorrectTime(int seed) throws IOException {
        List<Batch> log = switch (seed % 3) {
            case 0 -> new RandomLog(seed, 30).generateWithRestores(80);
            case 1 -> new RandomExports(seed, true).generateBatches(150);
            default -> new RandomRunLog(seed).generateBatches(200);
        };
        Instant now = Instant.EPOCH
                .plusNanos(log.get(log.size() - 1).proposedAtNanos())
                .plus(Duration.ofDays(400));

        StateView rewound = backUpAndRewind(
                replayAt(log, ChronoUnit.NANOS.between(Instant.EPOCH, now.plus(Duration.ofDays(30)))), now);

        assertThat(Instant.EPOCH.plusNanos(rewound.position().timeNanos())).isBetween(now.minusSeconds(1), now);
        assertSameState(rewound, replayAt(log, rewound.position().timeNanos()), "PendingRun\\[id=-?\\d+");
    }

    @Test
    void rewindPreservesTotalsGaugesAndAges() throws IOException {
        StateView rewound = backUpAndRewind(buildStateAt(FUTURE), NOW);

        assertSameState(
                rewound, buildStateAt(Instant.EPOCH.plusNanos(rewound.position().timeNanos())), "source=[\\d.:]+");
    }

    @Test
    void rewindKeepsFailureTimeAfterPrecedingPushTime() throws IOException {
        try (JobFixture scene = new JobFixture(TestServer.builder())) {
            push(scene.atTime(FUTURE), "other", "# TYPE m gauge\nm 1\n");
            push(scene.atTime(FUTURE), "etl", "a 1\n");
            push(scene.atTime(FUTURE.plusSeconds(1)), "etl", "# TYPE m counter\nm 1\n");

            Group group = Objects.requireNonNull(
                    backUpAndRewind(scene.server.log.latestView(), NOW).byKey().get(GroupingKey.ofJob("etl")));

            assertThat(group.failure().timeNanos()).isGreaterThan(group.pushTimeNanos());
        }
    }

    @Test
    void excludesClockJumpFromRunDurationsIntervalsAndDeadlines() throws IOException {
        try (JobFixture scene = new JobFixture(TestServer.builder())) {
            for (String ping : List.of("ended/0", "ended/start", "open/start")) {
                scene.atTime(NOW.minusSeconds(600)).get("/ping/job/" + ping);
            }
            scene.atTime(FUTURE).get("/ping/job/ended/0");
            StateView ahead = scene.server.log.latestView();

            StateView rewound = backUpAndRewind(ahead, NOW);

            Group ended = Objects.requireNonNull(rewound.byKey().get(GroupingKey.ofJob("ended")));
            assertThat(ended.runIntervals().longestGapSeconds()).isEqualTo(600);
            assertThat(ended.runs().pings().lastFinishedRun().orElseThrow().duration())
                    .isEmpty();
            assertThat(rewound.history().runCounters().forJob("ended").longestSeconds())
                    .isZero();
            assertThat(rewound.history().runCounters().forJob("open"))
                    .isEqualTo(ahead.history().runCounters().forJob("open"));
        }
    }

    private static void assertSameState(StateView actual, StateView expected, String ignoredPattern) {
        Function<StateView, List<String>> lines = view -> TestStateViews.dump(view).stream()
                .map(line -> line.replaceAll("stateHash=-?\\d+|" + ignoredPattern, ""))
                .toList();
        assertThat(lines.apply(actual)).containsExactlyElementsOf(lines.apply(expected));
    }

    private static StateView buildStateAt(Instant time) throws IOException {
        try (JobFixture scene = new JobFixture(TestServer.builder())) {
            push(scene.atTime(NOW.minusSeconds(60)), "earlier", "a 1\n");
            TestServer server = scene.atTime(time);
            push(server, "before-the-rules", "a 1\n");
            server.applyRules(
                    "rules: [{match: '{}', aggregate: true, gauges: sum, expire_after: 1h, expected_every: 1h}]");
            push(server, "sums", "# TYPE c counter\nc 1\n");
            var gauge = TestExports.gauge("level", 5);
            assertThat(server.request(
                                    "POST",
                                    "/v1/metrics",
                                    TestExports.request(TestExports.resource(
                                                    "service.name=otlp service.instance.id=a", gauge))
                                            .toByteArray(),
                                    "Content-Type: application/x-protobuf")
                            .status())
                    .isEqualTo(200);
            assertThat(server.get("/ping/job/running/start").status()).isEqualTo(200);
            assertThat(server.get("/ping/job/done/0").status()).isEqualTo(200);
            return server.log.latestView();
        }
    }

    private static void push(TestServer server, String job, String body) throws IOException {
        server.request("PUT", "/metrics/job/" + job, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Replays the log with cluster time frozen at {@code timeNanos} by an initial empty entry. */
    private static StateView replayAt(List<Batch> log, long timeNanos) {
        StateView groups = CommandExecutor.apply(
                        StateView.EMPTY,
                        new Batch(0, timeNanos, List.of(), LogFormat.MATCHING_LIMIT, OptionalLong.empty()))
                .next()
                .withAppliedIndex(-1);
        for (Batch batch : log) {
            groups = CommandExecutor.apply(groups, batch).next();
        }
        return groups;
    }

    private StateView backUpAndRewind(StateView groups, Instant now) throws IOException {
        Path file = temp.resolve("ahead.qgb");
        Backups.write(groups, file);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new BackupRewind(file, now).writeTo(out);
        try (BackupReader reader = BackupReader.open(new ByteArrayInputStream(out.toByteArray()))) {
            GroupStore.LoadedState content =
                    StoreLoader.load("rewound", Backups.CLUSTER, new BackupFile.Cursor(reader));
            BackupFile.requireMatchesManifest(reader.manifest(), content);
            return content.view();
        }
    }
}
