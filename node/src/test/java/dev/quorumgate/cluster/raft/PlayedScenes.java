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
 * cases that the random logs of {@link FormatsHistory} miss.
 */
final class PlayedScenes implements TestExecutionListener, LogTap.Listener {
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
            "state.apply.GoneScenes",
            "state.apply.SumScenes",
            "state.apply.TableScenes",
            "state.exports.ProcessIdentityTest",
            "state.exports.ProcessRunsTest",
            "state.exports.LevelsTest",
            "state.exports.RebatchingTest",
            "state.exports.ChangingBucketsTest",
            "state.exports.SharedNamesTest",
            "state.exports.UndoOfExportsTest",
            "gateway.jobs.UndoOfJobsTest",
            "state.apply.BackupImportTest",
            "state.apply.CollidingExportsTest",
            "state.apply.FittingKeysTest",
            "state.apply.SingleSeriesTest",
            "state.apply.TotalsTest",
            "gateway.jobs.ChecksTest",
            "gateway.jobs.ShortcutsTest",
            "http.otlp.OtlpHttpTest",
            "http.push.HardJobsTest",
            "http.push.JobSettingsTest",
            "http.push.PingTest",
            "http.query.JobRulesApiTest",
            "http.query.RetireTest",
            "http.query.SeriesApiTest",
            "state.apply.StoreScene");

    /** Name prefixes of the tests whose logs would take too long to replay. */
    private static final Set<String> LARGE_TESTS = Set.of(
            "BackupImportTest.aLargeGroupComesBackInParts",
            "JobSettingsTest.tenThousandJobs",
            "SeriesApiTest.aRestoreThatMeetsALimit",
            "SeriesApiTest.deletesAndRestoresHalf",
            "ShortcutsTest.theSilentHosts",
            "SingleSeriesTest.aLargeMetric",
            "UndoOfExportsTest.manySeries");

    private final List<Scene> scenes = new ArrayList<>();
    private final IdentityHashMap<Object, Open> byOwner = new IdentityHashMap<>();
    private String test = "";

    /** The log entries that one test applied, starting from an empty state. */
    record Scene(String name, List<Batch> batches) {}

    private record Open(Scene scene, StateView.Position end) {}

    private PlayedScenes() {}

    static List<Scene> play() {
        PlayedScenes played = new PlayedScenes();
        LogTap.listen(played, () -> CLASSES.forEach(played::run));
        return played.scenes.stream()
                .filter(scene -> LARGE_TESTS.stream().noneMatch(scene.name()::startsWith))
                .toList();
    }

    private void run(String name) {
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
    public synchronized void executionStarted(TestIdentifier started) {
        if (started.getSource().orElse(null) instanceof MethodSource method) {
            test = method.getJavaClass().getSimpleName() + "." + method.getMethodName()
                    + (method.getMethodParameterTypes().isEmpty()
                            ? ""
                            : " " + started.getDisplayName().replaceAll("\\s", " "));
        }
    }

    /**
     * Adds the batch to the log captured for its owner. Capturing stops if the test continues from a state view that
     * this log did not produce.
     */
    @Override
    public synchronized void applied(Object owner, StateView before, Batch batch, StateView after) {
        Open open = byOwner.remove(owner);
        if (before.position().equals(StateView.EMPTY.position())) {
            open = new Open(new Scene(test, new ArrayList<>()), before.position());
            scenes.add(open.scene());
        }
        if (open != null && open.end().equals(before.position())) {
            open.scene().batches().add(batch);
            byOwner.put(owner, new Open(open.scene(), after.position()));
        }
    }
}
