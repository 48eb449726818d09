package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.apply.LogTap;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs selected tests and captures the log entries that they apply. Each captured log is called a scene. Scenes cover
 * cases that the random logs of {@link FormatCoverageLog} miss.
 */
final class TestLogCollector implements TestExecutionListener, LogTap.Listener {
    /**
     * The test classes to run, each of which uses a {@code TestReplica} or a {@code MemoryLog}. The store is recorded
     * after the last class.
     */
    private static final List<String> CLASSES = List.of(
            "state.exports.ProcessScenes",
            "state.exports.BucketScenes",
            "state.exports.OddExportScenes",
            "state.apply.RestoreScenes",
            "state.apply.RunScenes",
            "state.apply.GroupTombstoneScenes",
            "state.apply.AggregationScenes",
            "state.apply.TableScenes",
            "state.exports.ProcessIdentityTest",
            "state.exports.ProcessRunsTest",
            "state.exports.LastValueMetricsTest",
            "state.exports.CumulativePointsTest",
            "state.exports.CurrentPointsTest",
            "state.exports.SenderMemoryTest",
            "state.exports.WriterRestartsTest",
            "state.exports.FastClockTest",
            "state.apply.KeySharesTest",
            "admin.cli.importing.ImportedTotalsTest",
            "state.exports.RebatchingTest",
            "state.exports.ChangingBucketsTest",
            "state.exports.SharedNamesTest",
            "state.exports.PushesBesideExportsTest",
            "state.exports.UndoOfExportsTest",
            "gateway.jobs.JobRestoreTest",
            "state.apply.BackupImportTest",
            "state.apply.RepeatedDeletionTest",
            "state.apply.CollidingExportsTest",
            "state.apply.GroupingKeyRepairTest",
            "state.apply.SingleSeriesTest",
            "state.apply.TotalsTest",
            "gateway.jobs.ChecksTest",
            "gateway.jobs.FailureHistoryTest",
            "gateway.jobs.PauseTest",
            "http.push.PushSettingsTest",
            "gateway.jobs.DeletedRunsTest",
            "gateway.jobs.UpgradedFailuresTest",
            "state.exports.HungProcessTest",
            "gateway.jobs.JobFastPathsTest",
            "http.otlp.OtlpHttpTest",
            "http.push.JobAlertEdgeCasesTest",
            "http.push.JobSettingsTest",
            "http.push.PingTest",
            "http.query.JobRulesApiTest",
            "http.query.RetireTest",
            "http.query.SeriesApiTest",
            "state.apply.StoreScene");

    /** Name prefixes of the tests whose logs would take too long to replay. */
    private static final Set<String> LARGE_TESTS = Set.of(
            "BackupImportTest.importsLargeGroupInChunks",
            "CurrentPointsTest.clockCorrection",
            "CurrentPointsTest.exportCostsAboutTheSame",
            "JobSettingsTest.tenThousandJobs",
            "SeriesApiTest.aRestoreThatMeetsALimit",
            "SeriesApiTest.deletesAndRestoresHalf",
            "JobFastPathsTest.countsOverdueHostsInLargeFleet",
            "SingleSeriesTest.aLargeMetric",
            "UndoOfExportsTest.manySeries");

    private final List<Scene> scenes = new ArrayList<>();
    private final IdentityHashMap<Object, OpenScene> byOwner = new IdentityHashMap<>();
    private String currentTest = "";

    /** The log entries that one test applied, starting from an empty state. */
    record Scene(String name, List<Batch> batches) {}

    private record OpenScene(Scene scene, StateView.Position end) {}

    private TestLogCollector() {}

    static List<Scene> collect() {
        TestLogCollector collector = new TestLogCollector();
        LogTap.runWithListener(collector, () -> CLASSES.forEach(collector::runTestClass));
        return collector.scenes.stream()
                .filter(scene -> LARGE_TESTS.stream().noneMatch(scene.name()::startsWith))
                .toList();
    }

    private void runTestClass(String name) {
        int before = scenes.size();
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass("dev.quorumgate." + name))
                                .build(),
                        this,
                        results);
        assertThat(results.getSummary().getFailures().stream().map(failure -> failure.getException()))
                .as("failures of %s", name)
                .isEmpty();
        assertThat(scenes.size() - before).as("scenes of %s", name).isPositive();
    }

    @Override
    public synchronized void executionStarted(TestIdentifier identifier) {
        if (identifier.getSource().orElse(null) instanceof MethodSource method) {
            currentTest = method.getJavaClass().getSimpleName() + "." + method.getMethodName()
                    + (method.getMethodParameterTypes().isEmpty()
                            ? ""
                            : " " + identifier.getDisplayName().replaceAll("\\s", " "));
        }
    }

    /**
     * Adds the batch to the log captured for its owner. Capturing stops if the test continues from a state view that
     * this log did not produce.
     */
    @Override
    public synchronized void onEntryApplied(Object owner, StateView before, Batch batch, StateView after) {
        OpenScene open = byOwner.remove(owner);
        if (before.position().equals(StateView.EMPTY.position())) {
            open = new OpenScene(new Scene(currentTest, new ArrayList<>()), before.position());
            scenes.add(open.scene());
        }
        if (open != null && open.end().equals(before.position())) {
            open.scene().batches().add(batch);
            byOwner.put(owner, new OpenScene(open.scene(), after.position()));
        }
    }
}
