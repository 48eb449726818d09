package dev.quorumgate.state.apply;

import static dev.quorumgate.state.command.Hint.BackupEffect.ADDED;
import static dev.quorumgate.state.command.Hint.BackupEffect.GAUGES_KEPT;
import static dev.quorumgate.state.command.Hint.BackupEffect.NEWER_IN_TRASH;
import static dev.quorumgate.state.command.Hint.BackupEffect.PUSHED_SINCE;
import static dev.quorumgate.state.command.Hint.BackupEffect.RUNS;
import static dev.quorumgate.state.command.Hint.BackupEffect.STORED;
import static dev.quorumgate.state.command.Hint.BackupEffect.TOTALS_KEPT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.admin.cli.importing.BackupImportCommands;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.StoreLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that importing a backup restores groups as if they had never been deleted, without double counting. */
class BackupImportTest {
    private static final GroupingKey KEY = GroupingKey.of(Map.of("job", "etl"));

    private final TotalsReplica cluster = new TotalsReplica();
    private final TestReplica replica = cluster.replica;
    private final List<Outcome> refusals = new ArrayList<>();

    @Test
    void addsBackupOnceToTotalRecreatedAfterWipe() throws Exception {
        cluster.setRule("aggregate: true");
        StateView older = post("rows_total 60");
        StateView backup = post("rows_total 40;level 1");
        for (int round = 0; round < 2; round++) {
            wipe();
            StateView after = post("rows_total 5;level 2");

            assertThat(importAll(backup)).contains(ADDED);
            for (StateView reimported : List.of(backup, older, after)) {
                assertThat(importAll(reimported)).contains(TOTALS_KEPT).doesNotContain(ADDED, STORED);
            }
            assertThat(cluster.samples()).containsExactly("level 2", "rows_total 105");
        }
    }

    @Test
    void keepsTotalThatIsIntactOrRestoredFromTrash() throws Exception {
        cluster.setRule("aggregate: true");
        StateView backup = post("rows_total 100");
        post("rows_total 5");
        assertThat(importAll(backup)).containsExactly(TOTALS_KEPT);
        wipe();
        run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        assertThat(importAll(backup)).containsExactly(TOTALS_KEPT);
        assertThat(cluster.samples()).containsExactly("rows_total 105");
    }

    @Test
    void rejectsTotalThatAnotherClusterCountedAtTheSameTime() throws Exception {
        TotalsReplica other = new TotalsReplica();
        other.setRule("aggregate: true");
        other.push(KEY, "rows_total 60");
        other.advanceSeconds(60);
        other.push(KEY, "rows_total 40");
        cluster.setRule("aggregate: true");
        cluster.advanceSeconds(10);
        post("rows_total 5");
        cluster.advanceSeconds(60);

        importAll(other.replica.view());

        assertThat(refusals).singleElement().asString().contains("began its own total before the backup");
        assertThat(cluster.samples()).containsExactly("rows_total 5");
    }

    @Test
    void keepsTotalIncrementedAtSameTimestampAsBackup() throws Exception {
        cluster.setRule("aggregate: true");
        StateView backup = post("rows_total 100");
        replica.run(TotalsReplica.post(KEY, "rows_total 5"));
        assertThat(replica.view().position().timeNanos())
                .isEqualTo(backup.position().timeNanos());

        assertThat(importAll(backup)).containsExactly(TOTALS_KEPT);
        assertThat(cluster.samples()).containsExactly("rows_total 105");
    }

    @Test
    void rejectsBackupWithFutureTimestamp() throws Exception {
        StateView backup = post("a 1");
        wipe();

        importAll(
                groupsOf(backup),
                backup.position().timeNanos() + Duration.ofHours(1).toNanos());

        assertThat(refusals).singleElement().asString().contains("later than the clock of this cluster");
        assertThat(cluster.samples()).isEmpty();
    }

    @Test
    void seriesRestoreAfterImportDoesNotDoubleCount() throws Exception {
        cluster.setRule("aggregate: true");
        StateView backup = post("rows_total{t=\"a\"} 100;other 1");
        post("rows_total{t=\"b\"} 7");
        long deletion = cluster.delete(KEY, "rows_total", "").deletionId();

        importAll(backup);
        cluster.restore(KEY, deletion);

        assertThat(cluster.samples()).containsExactly("other 1", "rows_total{t=\"a\"} 100", "rows_total{t=\"b\"} 7");
    }

    @Test
    void mergesMaxGaugesAndReportsSkippedSumGauges() throws Exception {
        cluster.setRule("aggregate: true, gauges: {peak: max, queue: sum}");
        StateView backup = post("peak 9;queue 9");
        wipe();
        post("peak 1;queue 1");

        assertThat(importAll(backup)).containsExactly(STORED, GAUGES_KEPT);
        assertThat(cluster.samples()).containsExactly("peak 9", "queue 1");
    }

    @Test
    void importsMetricsAndRunsDespitePingAfterWipe() throws Exception {
        run(TestRules.put(KEY, "rows 7\n"));
        StateView backup = ping(3, "disk full");
        wipe();
        ping(0, "");

        assertThat(importAll(backup)).containsExactly(STORED, RUNS);
        assertThat(importAll(backup)).isEmpty();
        assertThat(cluster.samples()).contains("rows 7");
        PingHistory pings =
                Objects.requireNonNull(replica.view().byKey().get(KEY)).runs().pings();
        assertThat(pings.finishedRuns()).extracting(Run::value).containsExactly(3.0, 0.0);
        assertThat(pings.output()).isEqualTo("disk full");
    }

    @Test
    void restoresPingSettingsHostsAndRunIntervals() throws Exception {
        JobSettings grace = new JobSettings(
                false,
                Optional.empty(),
                Optional.of(Duration.ofHours(2)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        run(new Command.Ping(
                KEY,
                Command.Signal.EXIT,
                0,
                0,
                "",
                "db-1",
                grace,
                Reason.NONE,
                Reason.NONE,
                Reason.NONE,
                true,
                StoreLimits.UNLIMITED,
                "host:1"));
        StateView backup = ping(0, "");
        Group saved = Objects.requireNonNull(backup.byKey().get(KEY));
        wipe();

        importAll(backup);

        Group imported = Objects.requireNonNull(replica.view().byKey().get(KEY));
        assertThat(imported.runs().settings()).isEqualTo(grace);
        assertThat(imported.runs().pings().finishedRuns()).extracting(Run::host).containsExactly("db-1", "");
        assertThat(imported.runIntervals()).isEqualTo(saved.runIntervals()).isNotEqualTo(RunIntervals.NONE);
        assertThat(importAll(backup)).isEmpty();
    }

    @Test
    void groupRestoreAfterImportDoesNotDoubleCount() throws Exception {
        cluster.setRule("aggregate: true, gauges: sum");
        StateView backup = post("rows_total 100;queue 9");
        post("other 1");
        wipe();
        importAll(backup);
        post("rows_total 5;queue 1");

        run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        assertThat(cluster.samples()).containsExactly("other 1", "queue 10", "rows_total 105");
    }

    @ParameterizedTest
    @CsvSource({"POST, a 2;b 1", "PUT, a 2"})
    void restoreFromTrashDoesNotOverwriteLaterPush(String method, String samples) {
        run(TestRules.put(KEY, "a 1\nb 1\n"));
        wipe();
        run(method.equals("PUT") ? TestRules.put(KEY, "a 2\n") : TotalsReplica.post(KEY, "a 2"));

        run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        assertThat(String.join(";", cluster.samples())).isEqualTo(samples);
    }

    @Test
    void totalDeletedBeforeAndAfterImportIsRestoredOnce() throws Exception {
        cluster.setRule("aggregate: true");
        StateView backup = post("rows_total 100;other 1");
        wipe();
        importAll(backup);
        long deletion = cluster.delete(KEY, "rows_total", "").deletionId();

        run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));
        cluster.restore(KEY, deletion);

        assertThat(cluster.samples()).containsExactly("other 1", "rows_total 100");
    }

    @Test
    void restoreMergesExpiredGroupWithLaterPost() {
        cluster.setRule("expire_after: 5s");
        run(TestRules.put(KEY, "a 1\nb 1\n"));
        cluster.advanceSeconds(8);
        assertThat(cluster.samples()).isEmpty();
        post("b 2");

        run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        assertThat(cluster.samples()).containsExactly("a 1", "b 2");
    }

    @Test
    void importsOnlyMetricsNotReplacedByLaterPost() throws Exception {
        StateView backup = post("a 1;b 1");
        wipe();
        post("a 2");

        assertThat(importAll(backup)).containsExactly(STORED, PUSHED_SINCE);
        assertThat(cluster.samples()).containsExactly("a 2", "b 1");
    }

    @Test
    void latestPutWinsRegardlessOfImportOrder() throws Exception {
        StateView older = run(TestRules.put(KEY, "a 1\nb 1\n"));
        StateView newer = run(TestRules.put(KEY, "a 2\n"));
        wipe();

        assertThat(importAll(older)).containsExactly(STORED, NEWER_IN_TRASH);
        assertThat(importAll(newer)).containsExactly(STORED);
        assertThat(importAll(older)).containsExactly(PUSHED_SINCE);
        assertThat(cluster.samples()).containsExactly("a 2");
    }

    @Test
    void importedGroupGetsFullTtl() throws Exception {
        cluster.setRule("expire_after: 20s");
        StateView backup = post("a 1");
        cluster.advanceSeconds(30);
        assertThat(cluster.samples()).isEmpty();

        importAll(backup);
        cluster.advanceSeconds(15);
        assertThat(cluster.samples()).containsExactly("a 1");
        cluster.advanceSeconds(15);
        assertThat(cluster.samples()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void importsLargeGroupInChunks(boolean isAggregated) throws Exception {
        cluster.setRule("aggregate: " + isAggregated);
        StateView backup = post(IntStream.range(0, 7000)
                .mapToObj(i -> "rows_total{i=\"" + i + "\"} " + i)
                .collect(Collectors.joining(";")));
        List<String> before = cluster.samples();
        wipe();

        assertThat(importAll(backup)).containsExactly(STORED);
        assertThat(importAll(backup)).isEmpty();
        assertThat(cluster.samples()).hasSize(7000).isEqualTo(before);
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("mixed.seeds", Seeds.count(5, 200)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void importIntoEmptyClusterReproducesRandomGroups(long seed) throws Exception {
        StateView backup = applyRandomEntries(new RandomMixedLog(seed, false), StateView.EMPTY, LogFormat.NEWEST);
        replica.advanceTime(Duration.ofDays(30_000));

        importAll(backup);

        assertThat(refusals).isEmpty();
        assertThat(comparableGroups(replica.view())).isEqualTo(comparableGroups(backup));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void repeatedImportOfRandomStateChangesNoSample(long seed) throws Exception {
        RandomMixedLog log = new RandomMixedLog(seed, false);
        StateView backup =
                applyRandomEntries(log, StateView.EMPTY, seed % 2 == 0 ? LogFormat.NEWEST : LogFormat.BOUNDED_WORK);
        replica.setView(applyRandomEntries(log, backup, LogFormat.NEWEST));
        replica.advanceTime(Duration.ofDays(30_000));
        importAll(backup);
        Map<String, Double> firstScrape = Samples.fromScrape(replica.view(), new ScrapeCache(0));

        importAll(backup);

        assertThat(Samples.fromScrape(replica.view(), new ScrapeCache(0))).containsAllEntriesOf(firstScrape);
    }

    @Test
    void importsBackupFromFirstRelease() throws Exception {
        List<Group> groups = new ArrayList<>();
        BackupFile.NonGroupContent outline =
                BackupFile.readGroups(Path.of("src/test/resources/formats/v0.1/backup.qgb"), groups::add);
        replica.advanceTime(Duration.ofDays(30_000));

        importAll(groups, outline.manifest().position().timeNanos());

        assertThat(comparableGroups(replica.view()))
                .isNotEmpty()
                .isEqualTo(
                        groups.stream().map(BackupImportTest::comparableFields).toList());
    }

    /** Reads snapshots instead of backup files, because a backup contains a snapshot's records unchanged. */
    @ParameterizedTest
    @ValueSource(strings = {"v0.1-log4", "v0.1-log5", "v0.1-log6", "v0.1-log7"})
    void importsStoreRecordsFromEarlierReleases(String version, @TempDir Path temp) throws Exception {
        String archive = "src/test/resources/formats/" + version + "/data.tar.gz";
        assertThat(new ProcessBuilder("tar", "-xzf", archive, "-C", temp.toString())
                        .start()
                        .waitFor())
                .isZero();
        Path snapshot;
        try (Stream<Path> files = Files.walk(temp)) {
            snapshot = files.filter(path -> path.toString().contains("/raft/") && Files.exists(path.resolve("CURRENT")))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        List<Group> groups = new ArrayList<>();
        replica.advanceTime(Duration.ofDays(30_000));

        try (ReadOnlyStore store = ReadOnlyStore.open(snapshot, snapshot)) {
            ReadOnlyStore.Metadata metadata = store.readMetadata();
            StoreLoader.readGroups(version, metadata.clusterId(), store.records(), groups::add, sender -> {});
            importAll(groups, metadata.position().timeNanos());
        }

        assertThat(comparableGroups(replica.view()))
                .isNotEmpty()
                .isEqualTo(
                        groups.stream().map(BackupImportTest::comparableFields).toList());
    }

    private static StateView applyRandomEntries(RandomMixedLog log, StateView start, int format) {
        StateView view = start;
        for (int i = 0; i < 80; i++) {
            view = CommandExecutor.apply(view, log.nextBatch(view, format)).next();
        }
        return view;
    }

    private static List<List<Object>> comparableGroups(StateView view) {
        return groupsOf(view).stream().map(BackupImportTest::comparableFields).toList();
    }

    private static List<Object> comparableFields(Group group) {
        return List.of(
                group.key(),
                group.pushTimeNanos(),
                group.failure(),
                group.isExpired(),
                group.hasExports(),
                group.isRenamed(),
                group.runs().pings().finishedRuns(),
                group.runs().pushes(),
                group.families().toList().stream().map(GroupFamily::family).toList());
    }

    private static List<Group> groupsOf(StateView view) {
        List<Group> groups = new ArrayList<>();
        view.byKey().forEachEntry((key, group) -> groups.add(group));
        return groups;
    }

    private Set<Hint.BackupEffect> importAll(StateView backup) throws Exception {
        return importAll(groupsOf(backup), backup.position().timeNanos());
    }

    private Set<Hint.BackupEffect> importAll(List<Group> groups, long savedAtNanos) throws Exception {
        Set<Hint.BackupEffect> effects = EnumSet.noneOf(Hint.BackupEffect.class);
        for (Group group : groups) {
            for (Command command : BackupImportCommands.of(group, savedAtNanos)) {
                Outcome outcome = OutcomeCodec.decode(OutcomeCodec.encode(List.of(replica.run(command))))
                        .get(0);
                if (outcome instanceof Outcome.Accepted accepted) {
                    effects.addAll(((Hint.FromBackup) accepted.hint().orElseThrow()).effects());
                } else {
                    refusals.add(outcome);
                }
            }
        }
        assertThat(TestStateViews.derivedState(TestStateViews.rebuild(replica.view())))
                .isEqualTo(TestStateViews.derivedState(replica.view()));
        return effects;
    }

    private StateView post(String text) {
        return run(TotalsReplica.post(KEY, text));
    }

    private StateView ping(int exitCode, String output) {
        return run(new Command.Ping(
                KEY,
                Command.Signal.EXIT,
                exitCode,
                0,
                output,
                "",
                JobSettings.NONE,
                Reason.NONE,
                Reason.NONE,
                Reason.NONE,
                true,
                StoreLimits.UNLIMITED,
                "host:1"));
    }

    private void wipe() {
        run(new Command.Wipe());
    }

    private StateView run(Command command) {
        replica.advanceTime(Duration.ofSeconds(1));
        assertThat(replica.run(command)).isNotInstanceOf(Outcome.Rejected.class);
        return replica.view();
    }
}
