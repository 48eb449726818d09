package dev.quorumgate.http.json;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Builds the {@code /api/v2} JSON responses for node and cluster status, using only local data. */
public final class NodeV2 {
    private NodeV2() {}

    /**
     * Builds the response that describes the cluster as this node sees it.
     *
     * @param nodeName this node's name
     * @param initialMembers the members from the flags or the data directory, used until the current membership is
     *     known
     * @param status the Raft status, or empty during startup
     * @param unreadyReason the reason why the node is not ready, or empty if it is ready
     * @param unhealthyReason the reason why the node is unhealthy, or empty if it is healthy
     */
    public static JsonDocument buildClusterStatus(
            String nodeName,
            ClusterConfiguration initialMembers,
            Optional<RaftStatus> status,
            Optional<String> unreadyReason,
            Optional<String> unhealthyReason) {
        return JsonDocument.of(json -> {
            Optional<String> leader = status.flatMap(RaftStatus::leader);
            ClusterConfiguration members = status.map(RaftStatus::members)
                    .filter(current -> !current.allMembers().isEmpty())
                    .orElse(initialMembers);
            List<Member> voters = members.allVoters();
            json.writeStartObject();
            json.writeStringProperty("node", nodeName);
            json.writeBooleanProperty("ready", unreadyReason.isEmpty());
            json.writeStringProperty("unready_because", unreadyReason.orElse(""));
            json.writeBooleanProperty("healthy", unhealthyReason.isEmpty());
            json.writeStringProperty("unhealthy_because", unhealthyReason.orElse(""));
            json.writeName("raft");
            status.ifPresentOrElse(current -> writeRaftStatus(json, current), json::writeNull);
            json.writeName("members").writeStartArray();
            for (Member member : Stream.concat(voters.stream(), members.nonVoters().stream())
                    .sorted(Comparator.comparing(Member::name))
                    .toList()) {
                json.writeStartObject();
                json.writeStringProperty("name", member.name());
                json.writeStringProperty("raft_address", member.raftAddress());
                json.writeStringProperty("admin_address", member.adminAddress());
                json.writeBooleanProperty("votes", voters.contains(member));
                json.writeBooleanProperty("self", member.name().equals(nodeName));
                json.writeBooleanProperty(
                        "leader", leader.filter(member.name()::equals).isPresent());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    private static void writeRaftStatus(JsonGenerator json, RaftStatus status) {
        json.writeStartObject();
        json.writeStringProperty("role", status.role().name().toLowerCase(Locale.ROOT));
        json.writeName("leader");
        status.leader().ifPresentOrElse(json::writeString, json::writeNull);
        json.writeNumberProperty("term", status.term());
        json.writeNumberProperty("commit_index", status.commitIndex());
        json.writeNumberProperty("applied_index", status.appliedIndex());
        json.writeNumberProperty("snapshot_index", status.snapshotIndex());
        json.writeNumberProperty("voters", status.members().voters().size());
        json.writeEndObject();
    }

    /**
     * Builds the response with this node's build information, uptime, flags, and group and series counts.
     *
     * @param build the build information, with keys such as {@code version}
     * @param now the current time, used to compute the uptime
     */
    public static JsonDocument buildNodeStatus(
            Map<String, String> build,
            Map<String, String> flags,
            Instant startedAt,
            Instant now,
            StateView latestView) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("build").writeStartObject();
            build.forEach(json::writeStringProperty);
            json.writeEndObject();
            json.writeStringProperty("started_at", new Timestamps(ZoneOffset.UTC).format(startedAt));
            json.writeNumberProperty("uptime_seconds", now.getEpochSecond() - startedAt.getEpochSecond());
            json.writeName("flags").writeStartObject();
            flags.forEach(json::writeStringProperty);
            json.writeEndObject();
            json.writeNumberProperty("groups", latestView.byKey().size());
            json.writeNumberProperty("series", latestView.pushedSeriesCount());
            json.writeNumberProperty("applied_index", latestView.position().appliedIndex());
            json.writeEndObject();
        });
    }
}
