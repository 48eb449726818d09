package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.TestReports;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private static final String TOLERANCE = "quorumgate_raft_tolerance";
    private static final String REFUSED = "quorumgate_pushes_refused_total";
    private final NodeMetrics metrics = new NodeMetrics(new BuildInfo("test"), Optional.empty());

    @Test
    void leaderReportsFailureTolerance() throws IOException {
        AtomicReference<Optional<ClusterView>> view = new AtomicReference<>(Optional.empty());
        metrics.registerMemberHealthMetrics(view::get);
        assertThat(valuesByLabel(TOLERANCE)).as("on a follower").isEmpty();
        SampleReport leader = SampleReport.of("n1").role(RaftStatus.Role.LEADER).overdueIndex(40);

        view.set(viewOf(leader, SampleReport.of("n2"), SampleReport.of("n3")));
        assertThat(valuesByLabel(TOLERANCE)).as("without the non-voter").containsExactly(Map.entry("", 1.0));

        view.set(viewOf(leader, SampleReport.of("n2"), SampleReport.of("n3").appliedIndex(39)));
        assertThat(valuesByLabel(TOLERANCE)).containsExactly(Map.entry("", 0.0));
        assertThat(valuesByLabel("quorumgate_raft_member_replicating"))
                .isEqualTo(Map.of("n1", 1.0, "n2", 1.0, "n3", 0.0, "n4", 0.0));

        view.set(viewOf(leader, SampleReport.of("n2"), SampleReport.of("n3").alarm(Alarm.Kind.IMPAIRED, "")));
        assertThat(valuesByLabel(TOLERANCE)).containsExactly(Map.entry("", 0.0));

        view.set(viewOf(leader, SampleReport.of("n2").withUnreachablePeer("n3"), SampleReport.of("n3")));
        assertThat(valuesByLabel(TOLERANCE)).containsExactly(Map.entry("", 0.0));
        assertThat(valuesByLabel("quorumgate_raft_link_broken")).isEqualTo(Map.of("n2n3", 1.0));

        leader.withUnreachablePeer("n3");
        view.set(viewOf(leader, SampleReport.of("n2").withUnreachablePeer("n3"), SampleReport.of("n3")));
        assertThat(valuesByLabel("quorumgate_raft_link_broken"))
                .as("n3 has just stopped")
                .isEmpty();

        view.set(viewOf(leader));
        assertThat(valuesByLabel(TOLERANCE)).containsExactly(Map.entry("", -1.0));
    }

    @Test
    void reportsWhenEachCertificateExpires() throws IOException {
        metrics.registerCertificateExpiry(() -> Map.of("nodes", Instant.ofEpochSecond(1_900_000_000)));

        Metric metric =
                firstSeries("quorumgate_certificate_expiry_timestamp_seconds").orElseThrow();

        assertThat(metric.getLabelList()).singleElement().satisfies(label -> {
            assertThat(label.getName()).isEqualTo("use");
            assertThat(label.getValue()).isEqualTo("nodes");
        });
        assertThat(metric.getGauge().getValue()).isEqualTo(1_900_000_000);
    }

    @Test
    void countsRetriedRefusedPushOnce() throws IOException {
        for (int attempt = 0; attempt < 3; attempt++) {
            metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "first");
        }
        assertThat(valuesByLabel(REFUSED)).containsEntry("unavailable", 1.0).containsEntry("no_space", 0.0);

        metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/b", "first");
        metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "second");
        metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "");
        metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "");
        assertThat(valuesByLabel(REFUSED)).containsEntry("unavailable", 5.0);
    }

    @Test
    void evictsDeduplicationKeysOfOldRefusals() throws IOException {
        for (int i = 0; i <= RefusalMetrics.TRACKED_PUSHES_MAX; i++) {
            metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "key " + i);
        }
        metrics.recordRefusedPush(RefusalReason.UNAVAILABLE, "/metrics/job/a", "key 0");

        assertThat(valuesByLabel(REFUSED)).containsEntry("unavailable", RefusalMetrics.TRACKED_PUSHES_MAX + 2.0);
    }

    @Test
    void oversizedPushDoesNotCountAsLimitReached() throws IOException {
        for (RefusalReason reason : RefusalReason.values()) {
            metrics.recordRefusedPush(reason, "/metrics/job/a", "");
        }

        assertThat(valuesByLabel(REFUSED)).containsEntry("limit", 5.0);
        assertThat(valuesByLabel("quorumgate_limit_refusals_total")).containsExactly(Map.entry("", 2.0));
    }

    @Test
    void reportsOnlyConfiguredLimits() throws IOException {
        metrics.registerLimitMetrics(() -> StateView.EMPTY, new StoreLimits(7, StoreLimits.NONE));

        assertThat(valuesByLabel("quorumgate_limit_max")).containsExactly(Map.entry("--limit.groups", 7.0));
        assertThat(valuesByLabel("quorumgate_limit_used")).containsExactly(Map.entry("--limit.groups", 0.0));
        assertThat(valuesByLabel("quorumgate_rule_limit_usage_ratio")).isEmpty();
    }

    @Test
    void leaderlessNodeReportsReachableMembers() throws IOException {
        List<Member> members = members();
        AtomicReference<Optional<String>> leader = new AtomicReference<>(Optional.empty());
        ClusterConfiguration configuration = new ClusterConfiguration(1, members.subList(0, 3), members.subList(3, 4));
        TestReports reports = new TestReports();
        metrics.registerLeaderlessMetrics(
                TestReports.SELF,
                () -> Optional.of(new RaftStatus(RaftStatus.Role.FOLLOWER, leader.get(), 1, 7, 7, -1, configuration)),
                reports.memberReports);
        String silence = "quorumgate_raft_leaderless_silence_seconds";
        String reachable = "quorumgate_raft_leaderless_reachable_voters";

        for (int second = 0; second < 20; second++) {
            reports.recordResponses(SampleReport.of("n2"), SampleReport.of("n4"));
            reports.recordFailure("n3");
            reports.advanceClock(Duration.ofSeconds(1));
        }
        assertThat(valuesByLabel(silence)).isEqualTo(Map.of("n2", 0.0, "n3", 20.0, "n4", 0.0));
        assertThat(valuesByLabel(reachable)).containsExactly(Map.entry("", 2.0));

        leader.set(Optional.of("n2"));
        assertThat(valuesByLabel(silence)).isEmpty();
        assertThat(valuesByLabel(reachable)).isEmpty();

        reports.recordResponses(SampleReport.of("n2"), SampleReport.of("n3"), SampleReport.of("n4"));
        reports.advanceClock(Duration.ofSeconds(2));
        leader.set(Optional.empty());
        reports.recordResponses(SampleReport.of("n2").role(RaftStatus.Role.NONE));
        reports.recordFailure("n3");
        assertThat(valuesByLabel(silence)).as("the next outage").isEqualTo(Map.of("n2", 2.0, "n3", 2.0, "n4", 0.0));
        assertThat(valuesByLabel(reachable)).containsExactly(Map.entry("", 1.0));
    }

    private static List<Member> members() {
        return IntStream.rangeClosed(1, 4)
                .mapToObj(i -> new Member("n" + i, "host", i, i))
                .toList();
    }

    /** Returns the values of a counter or gauge, keyed by each series' concatenated label values. */
    private Map<String, Double> valuesByLabel(String name) throws IOException {
        return collectSeries(metrics, name).stream()
                .collect(Collectors.toMap(
                        metric -> metric.getLabelList().stream()
                                .map(label -> label.getValue())
                                .collect(Collectors.joining()),
                        metric -> (metric.hasGauge()
                                ? metric.getGauge().getValue()
                                : metric.getCounter().getValue())));
    }

    private static Optional<ClusterView> viewOf(SampleReport... reports) {
        return Optional.of(
                ClusterView.of(SampleReport.MEMBERS, Stream.of(reports).map(SampleReport::build)));
    }

    private Optional<Metric> firstSeries(String family) throws IOException {
        return firstSeries(metrics, family);
    }

    private static Optional<Metric> firstSeries(NodeMetrics metrics, String name) throws IOException {
        return collectSeries(metrics, name).stream().findFirst();
    }

    private static List<Metric> collectSeries(NodeMetrics metrics, String name) throws IOException {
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
