package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.proto.client.Metric;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private static final String TOLERANCE = "quorumgate_raft_tolerance";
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

    private static Optional<Double> toleranceOf(int voters, RaftStatus.Role role, Follower... followers)
            throws IOException {
        List<Member> members = IntStream.rangeClosed(1, 4)
                .mapToObj(i -> new Member("n" + i, "host", i, i))
                .toList();
        Configuration configuration = new Configuration(1, members.subList(0, voters), members.subList(voters, 4));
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
        for (MetricFamily family : metrics.collect()) {
            if (family.name().equals(name)) {
                return Optional.of(dev.quorumgate.proto.client.MetricFamily.parseFrom(
                                CodedInputStream.newInstance(family.metrics()))
                        .getMetric(0));
            }
        }
        return Optional.empty();
    }
}
