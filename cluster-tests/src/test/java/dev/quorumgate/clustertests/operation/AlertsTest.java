package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.AlertRules;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import dev.quorumgate.clustertests.harness.shipped.Dashboard;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import dev.quorumgate.clustertests.storage.FileCorruption;
import dev.quorumgate.clustertests.storage.WrongValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: on real nodes, each fault fires only its own alerts, which resolve when the fault ends.
 *
 * <p>Method: a real Prometheus evaluates the shipped alert rules while the test injects one fault after another.
 */
@ClusterTest
@Tag("long")
class AlertsTest {
    private static final int SPEEDUP = 15;
    private static final String INTERVAL = "1s";
    private static final int TARGETS = 4;
    /**
     * The longest wait time or range of any alert except QuorumgateRestarts (15 minutes, sped up to one minute), plus a
     * margin.
     */
    private static final Duration LONGEST_ALERT_WINDOW = Duration.ofSeconds(70);

    /** Two HAProxy health check intervals, plus a margin. */
    private static final Duration BALANCER_DETECTION_TIME = Duration.ofSeconds(5);

    private static final Path V0_1_FIXTURES = Build.root().resolve("node/src/test/resources/formats/v0.1");
    private static final int CONFLICT = 400;
    private static final int UNAVAILABLE = 503;

    private static final String AT_RISK = "QuorumgateQuorumAtRisk{job=quorumgate}";

    /** A cluster behind a load balancer, monitored by Prometheus. */
    private record MonitoredCluster(
            ComposedCluster compose, Gateway balancer, Prometheus prometheus, long startMillis) {
        static MonitoredCluster start(ComposedCluster compose, AlertRules rules) throws Exception {
            Gateway balancer = compose.startHaProxy();
            Prometheus prometheus = compose.startPrometheus(INTERVAL, rules.withSpeedup(SPEEDUP));
            prometheus.awaitScrapes(3 * TARGETS);
            Await.until("a node was scraped", () -> !prometheus.firingAlerts().contains("QuorumgateCannotBeScraped{}"));
            return new MonitoredCluster(compose, balancer, prometheus, System.currentTimeMillis());
        }

        TestCluster cluster() {
            return compose.cluster();
        }

        /** Waits until exactly the given alerts are firing. */
        void awaitFiring(String... alerts) {
            Await.untilAsserted(
                    "these alerts and no others",
                    () -> assertThat(prometheus.firingAlerts()).containsExactlyInAnyOrder(alerts));
        }

        /** Asserts that exactly the given alerts have fired since monitoring started. */
        void assertFired(TestRun run, String phase, String... alerts) {
            run.logNote("alerts that fired " + phase + ": " + prometheus.alertsFiredSince(startMillis));
            assertThat(prometheus.alertsFiredSince(startMillis))
                    .as("alerts %s", phase)
                    .containsExactlyInAnyOrder(alerts);
        }

        void assertAllAlertsResolve() {
            prometheus.awaitScrapingFor(LONGEST_ALERT_WINDOW);
            assertThat(prometheus.firingAlerts()).isEmpty();
        }
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void alertsOnRefusedPushAndLeaderChangesButNotOnNormalLoad(TestRun run) throws Exception {
        MonitoredCluster monitored = MonitoredCluster.start(ComposedCluster.start(run), AlertRules.load());
        TestCluster cluster = monitored.cluster();
        Scenario scenario = Scenario.startBehindBalancer(run, cluster, monitored.balancer());
        scenario.startLoad(monitored.balancer());

        monitored.prometheus().awaitScrapingFor(LONGEST_ALERT_WINDOW);
        monitored.assertFired(run, "on an ordinary day");

        assertThat(monitored.balancer().push("/job/wrong", "m 1\n").status()).isEqualTo(200);
        assertThat(monitored
                        .balancer()
                        .push("/job/wrong", "# TYPE load_value summary\nload_value_count 1\n")
                        .status())
                .isEqualTo(CONFLICT);

        String refused = "QuorumgatePushesRefused{job=quorumgate, reason=inconsistent}";
        String failing = "QuorumgateJobFailing{job=quorumgate, pushed_job=wrong}";
        monitored.awaitFiring(failing, refused);
        assertThat(monitored.balancer().push("/job/wrong", "m 2\n").status()).isEqualTo(200);
        monitored.awaitFiring(refused);
        for (int i = 0; i < 6; i++) {
            monitored
                    .compose()
                    .execChecked(
                            "leader", "transfer", cluster.followers().get(0).name());
        }
        String changes = "QuorumgateLeaderChanges{job=quorumgate}";
        Await.until(
                "the changes of leaders are reported",
                () -> monitored.prometheus().firingAlerts().contains(changes));

        monitored.assertAllAlertsResolve();
        monitored.assertFired(run, "after a refused push and six leaders", failing, refused, changes);
        scenario.stopAndVerify();
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void alertsOnIsolatedNodeAndOnQuorumLoss(TestRun run) throws Exception {
        ComposedCluster compose =
                ComposedCluster.create(run, Program.QUORUMGATE, Map.of("QUORUMGATE_PUSH_TIMEOUT", "2s"));
        compose.startNodes();
        MonitoredCluster monitored = MonitoredCluster.start(compose, AlertRules.load());
        TestCluster cluster = monitored.cluster();
        Scenario scenario = Scenario.startBehindBalancer(run, cluster, monitored.balancer());
        PushLoad load = scenario.startLoad(monitored.balancer());
        load.awaitMorePushes(100);

        ClusterNode isolated = cluster.followers().get(0);
        load.pause(); // an in-flight push would have an unknown outcome
        compose.isolate(isolated);
        Await.until(isolated + " is not ready", () -> !isolated.gateway().isReady());
        monitored.prometheus().awaitScrapingFor(BALANCER_DETECTION_TIME);
        load.resume();
        String cutOff = "QuorumgateNodeCutOff{instance=" + isolated.name() + ", job=quorumgate}";
        String down = "QuorumgateMemberDown{job=quorumgate, member=" + isolated.name() + "}";
        monitored.awaitFiring(cutOff, down, AT_RISK);
        // A scrape that was routed to the isolated node before the balancer noticed is eventually rejected, and retried
        // on another node.
        String scrapes = "QuorumgateScrapesFail{job=quorumgate, result=refused}";
        Set<String> fired = monitored.prometheus().alertsFiredSince(monitored.startMillis());
        run.logNote("alerts that fired while a node was cut off: " + fired);
        assertThat(fired).contains(cutOff, down, AT_RISK).isSubsetOf(cutOff, down, AT_RISK, scrapes);
        compose.heal();
        // Heartbeats use a separate connection, on which TCP backoff can last as long again as the partition did. The
        // node may lose its leader once more in that time.
        monitored.assertAllAlertsResolve();
        compose.execChecked("health", "--wait=60s");
        scenario.stopAndVerify();

        long quorumLossMillis = System.currentTimeMillis();
        ClusterNode survivor = cluster.followers().get(0);
        Set<String> expected = new TreeSet<>(Set.of(
                "QuorumgateNoLeader{job=quorumgate}",
                "QuorumgatePushesFail{job=quorumgate, reason=unavailable}",
                scrapes,
                "QuorumgateTargetDown{instance=balancer:9091, job=pushed}"));
        for (ClusterNode node : cluster.nodesExcept(survivor)) {
            node.kill();
            expected.add("QuorumgateTargetDown{instance=" + compose.host(node) + ":9091, job=quorumgate}");
        }
        // HAProxy may close a connection without a response if it loses its last node during a retry.
        Await.until(survivor + " is not ready", () -> !survivor.gateway().isReady());
        monitored.prometheus().awaitScrapingFor(BALANCER_DETECTION_TIME.multipliedBy(2));
        Dashboard dashboard = Dashboard.load();
        double before = dashboard.queryValue(monitored.prometheus(), "Pushes lost");
        assertThat(monitored.balancer().push("/job/lost", "lost 1\n").status()).isEqualTo(UNAVAILABLE);
        monitored.prometheus().awaitScrapes(3 * TARGETS);
        assertThat(dashboard.queryValue(monitored.prometheus(), "Pushes lost"))
                .as("after one push that HAProxy has tried three times")
                .isEqualTo(before + 1);
        assertThat(dashboard.queryValue(monitored.prometheus(), "Failure tolerance"))
                .isEqualTo(-1);
        // Keep sending requests: a single rejection would leave its alert's range before the slowest alert fires.
        Await.untilAsserted("these alerts and no others", () -> {
            assertThat(monitored.balancer().push("/job/lost", "lost 1\n").status())
                    .isEqualTo(UNAVAILABLE);
            assertThat(monitored.balancer().scrapePushed().status()).isEqualTo(UNAVAILABLE);
            assertThat(monitored.prometheus().firingAlerts()).isEqualTo(expected);
        });
        run.logNote("alerts that fired without a majority: "
                + monitored.prometheus().alertsFiredSince(quorumLossMillis));
        assertThat(monitored.prometheus().alertsFiredSince(quorumLossMillis)).isEqualTo(expected);
        cluster.startAll();
        cluster.awaitAllReady();
        monitored.assertAllAlertsResolve();
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void alertsOnLowAndFullDisk(TestRun run) throws Exception {
        ComposedCluster compose =
                ComposedCluster.create(run, Program.QUORUMGATE, Map.of("QUORUMGATE_STORAGE_RESERVE", "24MiB"));
        ClusterNode node = compose.cluster().node("n3");
        SmallDisk disk = SmallDisk.mountFor(run, node, 96);
        compose.startNodes();
        MonitoredCluster monitored = MonitoredCluster.start(compose, AlertRules.load());

        disk.fillLeaving(40L << 20);
        String low = "QuorumgateDiskLow{instance=n3, job=quorumgate}";
        monitored.awaitFiring(low);
        disk.fillLeaving(16L << 20);
        String full = "QuorumgateNoSpace{job=quorumgate, member=n3}";
        monitored.awaitFiring(low, full, AT_RISK);
        disk.free();
        monitored.awaitFiring();
        monitored.assertFired(run, "while a disk was full", low, full, AT_RISK);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void alertsOnCorruptAndDivergedMembers(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.start(run);
        TestCluster cluster = compose.cluster();
        WrongValue.pushRightValue(cluster);
        ClusterNode divergedNode = cluster.followers().get(0);
        ClusterNode corruptNode = cluster.followers().get(1);
        WrongValue.restartWithWrongValue(run, divergedNode);
        divergedNode.log().awaitMessage("alarm=DIVERGED");
        MonitoredCluster monitored = MonitoredCluster.start(compose, AlertRules.load());

        compose.execChecked("snapshot", "create");
        Path table = FileCorruption.findNewestFile(corruptNode.storage().resolve("raft"), ".*\\.sst");
        FileCorruption.invertByte(table, Files.size(table) / 3);
        // A dangling link in place of the store makes the repair fail.
        Path store = corruptNode.storage().resolve("live");
        Directories.delete(store);
        Files.createSymbolicLink(store, Path.of("missing"));
        String file = run.directory("backups").resolve("all.qgb").toString();
        assertThat(compose.exec("backup", "save", file, "--from=" + corruptNode.name())
                        .exitCode())
                .isNotZero();

        String corrupt = "QuorumgateCorrupt{job=quorumgate, member=" + corruptNode.name() + "}";
        String diverged = "QuorumgateDiverged{job=quorumgate, member=" + divergedNode.name() + "}";
        monitored.awaitFiring(corrupt, diverged, AT_RISK);
        Files.delete(store);
        monitored.awaitFiring(diverged, AT_RISK);
        monitored.assertFired(run, "with damaged data", corrupt, diverged, AT_RISK);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void alertsOnExpiringCertificatesAndRestoredFailingJob(TestRun run) throws Exception {
        Certificates certificates = Certificates.create(run.directory("tls"), "operator");
        Map<String, String> environment = Map.of(
                "QUORUMGATE_CLUSTER_TLS_CERT_FILE",
                certificates.certificate(ComposedCluster.NODE).toString(),
                "QUORUMGATE_CLUSTER_TLS_KEY_FILE",
                certificates.key(ComposedCluster.NODE).toString(),
                "QUORUMGATE_CLUSTER_TLS_CA_FILE",
                certificates.ca().toString());
        ComposedCluster compose = ComposedCluster.create(run, Program.QUORUMGATE, environment);
        for (ClusterNode node : compose.cluster().allNodes()) {
            certificates.issue(10, node.name() + "=" + compose.host(node));
            compose.cluster()
                    .cli()
                    .runChecked(
                            "backup",
                            "restore",
                            V0_1_FIXTURES.resolve("backup.qgb").toString(),
                            "--storage.path=" + node.storage(),
                            "--node=" + node.name(),
                            "--members=" + compose.members());
        }
        compose.startNodes();

        MonitoredCluster monitored = MonitoredCluster.start(compose, AlertRules.load());

        Set<String> expected = new TreeSet<>(Set.of("QuorumgateJobFailing{job=quorumgate, pushed_job=conflict}"));
        for (ClusterNode node : compose.cluster().allNodes()) {
            expected.add("QuorumgateCertificateEnds{instance=" + node.name() + ", job=quorumgate, use=nodes}");
            expected.add("QuorumgateCertificateEnds{instance=" + node.name() + ", job=quorumgate, use=operators}");
        }
        String[] allAlerts = expected.toArray(String[]::new);
        monitored.awaitFiring(allAlerts);
        certificates.issue(
                30,
                compose.cluster().allNodes().stream()
                        .map(node -> node.name() + "=" + compose.host(node))
                        .toArray(String[]::new));
        expected.removeIf(alert -> alert.startsWith("QuorumgateCertificateEnds"));
        monitored.awaitFiring(expected.toArray(String[]::new));
        monitored.assertFired(run, "of certificates and old groups", allAlerts);
    }
}
