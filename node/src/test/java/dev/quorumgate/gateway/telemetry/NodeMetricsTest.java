package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.TestReports;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private static final String TOLERANCE = "quorumgate_raft_tolerance";
    private static final String REFUSED = "quorumgate_pushes_refused_total";
    private final NodeMetrics metrics = new NodeMetrics(new BuildInfo("test"), Optional.empty());

    @Test
    void theLeaderReportsHowManyVotersMayStillFail() throws IOException {
        assertThat(toleranceOf(3, RaftStatus.Role.LEADER, follower("n2", 1), follower("n3", 10)))
                .contains(1.0);
        assertThat(toleranceOf(3, RaftStatus.Role.LEADER, follower("n2", 1), follower("n3", 11)))
                .contains(0.0);
        assertThat(toleranceOf(3, RaftStatus.Role.LEADER, follower("n2", 11), follower("n3", 11)))
                .contains(-1.0);
        assertThat(toleranceOf(1, RaftStatus.Role.LEADER)).contains(0.0);
    }

    @Test
    void aSilentNonVoterDoesNotCountAsALostVoter() throws IOException {
        assertThat(toleranceOf(3, RaftStatus.Role.LEADER, follower("n2", 1), follower("n3", 1), follower("n4", 99)))
                .contains(1.0);
    }

    @Test
    void onlyTheLeaderReportsIt() throws IOException {
        assertThat(toleranceOf(3, RaftStatus.Role.FOLLOWER)).isEmpty();
    }

    @Test
    void reportsWhenEachCertificateExpires() throws IOException {
        metrics.showCertificates(() -> Map.of("nodes", Instant.ofEpochSecond(1_900_000_000)));

        Metric metric = only("quorumgate_certificate_expiry_timestamp_seconds").orElseThrow();

        assertThat(metric.getLabelList()).singleElement().satisfies(label -> {
            assertThat(label.getName()).isEqualTo("use");
            assertThat(label.getValue()).isEqualTo("nodes");
        });
        assertThat(metric.getGauge().getValue()).isEqualTo(1_900_000_000);
    }

    @Test
    void countsAPushOnceThatALoadBalancerRepeats() throws IOException {
        for (int attempt = 0; attempt < 3; attempt++) {
            metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "first");
        }
        assertThat(values(REFUSED)).containsEntry("unavailable", 1.0).containsEntry("no_space", 0.0);

        metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/b", "first");
        metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "second");
        metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "");
        metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "");
        assertThat(values(REFUSED)).containsEntry("unavailable", 5.0);
    }

    @Test
    void forgetsTheKeysOfOldRefusals() throws IOException {
        for (int i = 0; i <= RefusalMetrics.REMEMBERED_MAX; i++) {
            metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "key " + i);
        }
        metrics.countRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "key 0");

        assertThat(values(REFUSED)).containsEntry("unavailable", RefusalMetrics.REMEMBERED_MAX + 2.0);
    }

    @Test
    void aPushThatIsTooLargeByItselfDoesNotMeanThatALimitIsReached() throws IOException {
        for (RefusalReason reason : RefusalReason.values()) {
            metrics.countRefusedPush(reason, "/metrics/job/a", "");
        }

        assertThat(values(REFUSED)).containsEntry("limit", 5.0);
        assertThat(values("quorumgate_limit_refusals_total")).containsExactly(Map.entry("", 2.0));
    }

    @Test
    void reportsOnlyTheLimitsThatAreSet() throws IOException {
        metrics.showLimits(() -> StateView.EMPTY, new StoreLimits(7, StoreLimits.NONE));

        assertThat(values("quorumgate_limit_max")).containsExactly(Map.entry("--limit.groups", 7.0));
        assertThat(values("quorumgate_limit_used")).containsExactly(Map.entry("--limit.groups", 0.0));
        assertThat(values("quorumgate_rule_limit_usage_ratio")).isEmpty();
    }

    @Test
    void aNodeWithoutALeaderReportsWhichMembersAnswerIt() throws IOException {
        List<Member> members = members();
        AtomicReference<Optional<String>> leader = new AtomicReference<>(Optional.empty());
        ClusterConfiguration configuration = new ClusterConfiguration(1, members.subList(0, 3), members.subList(3, 4));
        TestReports reports = new TestReports();
        metrics.showContacts(
                TestReports.SELF,
                () -> Optional.of(new RaftStatus(RaftStatus.Role.FOLLOWER, leader.get(), 1, 7, 7, -1, configuration)),
                reports.table);
        String silence = "quorumgate_raft_leaderless_silence_seconds";
        String reachable = "quorumgate_raft_leaderless_reachable_voters";

        for (int second = 0; second < 20; second++) {
            reports.answer(SampleReport.of("n2"), SampleReport.of("n4"));
            reports.fail("n3");
            reports.advance(Duration.ofSeconds(1));
        }
        assertThat(values(silence)).isEqualTo(Map.of("n2", 0.0, "n3", 20.0, "n4", 0.0));
        assertThat(values(reachable)).containsExactly(Map.entry("", 2.0));

        leader.set(Optional.of("n2"));
        assertThat(values(silence)).isEmpty();
        assertThat(values(reachable)).isEmpty();

        reports.answer(SampleReport.of("n2"), SampleReport.of("n3"), SampleReport.of("n4"));
        reports.advance(Duration.ofSeconds(2));
        leader.set(Optional.empty());
        reports.answer(SampleReport.of("n2").role(RaftStatus.Role.NONE));
        reports.fail("n3");
        assertThat(values(silence)).as("the next outage").isEqualTo(Map.of("n2", 2.0, "n3", 2.0, "n4", 0.0));
        assertThat(values(reachable)).containsExactly(Map.entry("", 1.0));
    }

    private static List<Member> members() {
        return IntStream.rangeClosed(1, 4)
                .mapToObj(i -> new Member("n" + i, "host", i, i))
                .toList();
    }

    /** Returns the values of a counter or gauge, keyed by each series' concatenated label values. */
    private Map<String, Double> values(String name) throws IOException {
        return series(metrics, name).stream()
                .collect(Collectors.toMap(
                        metric -> metric.getLabelList().stream()
                                .map(label -> label.getValue())
                                .collect(Collectors.joining()),
                        metric -> (metric.hasGauge()
                                ? metric.getGauge().getValue()
                                : metric.getCounter().getValue())));
    }

    private static Optional<Double> toleranceOf(int voters, RaftStatus.Role role, Follower... followers)
            throws IOException {
        List<Member> members = members();
        ClusterConfiguration configuration =
                new ClusterConfiguration(1, members.subList(0, voters), members.subList(voters, 4));
        RaftStatus status = new RaftStatus(role, Optional.of("n1"), 1, 7, 7, -1, configuration);
        ReplicationStatistics statistics = new ReplicationStatistics(
                1,
                List.of(followers),
                0,
                Duration.ZERO,
                Duration.ofMillis(70),
                0,
                Duration.ZERO,
                Duration.ZERO,
                OptionalLong.empty(),
                0);
        NodeMetrics metrics = new NodeMetrics(new BuildInfo("test"), Optional.empty());
        metrics.showReplication(() -> Optional.of(status), () -> Optional.of(statistics));
        return only(metrics, TOLERANCE).map(metric -> metric.getGauge().getValue());
    }

    private static Follower follower(String name, int silentSeconds) {
        return Follower.newBuilder()
                .setPeerId(name)
                .setSilenceMillis(TimeUnit.SECONDS.toMillis(silentSeconds))
                .build();
    }

    private Optional<Metric> only(String family) throws IOException {
        return only(metrics, family);
    }

    private static Optional<Metric> only(NodeMetrics metrics, String name) throws IOException {
        return series(metrics, name).stream().findFirst();
    }

    private static List<Metric> series(NodeMetrics metrics, String name) throws IOException {
        for (MetricFamily family : metrics.collect()) {
            if (family.name().equals(name)) {
                return dev.quorumgate.proto.client.MetricFamily.parseFrom(
                                CodedInputStream.newInstance(family.metrics()))
                        .getMetricList();
            }
        }
        return List.of();
    }
}
