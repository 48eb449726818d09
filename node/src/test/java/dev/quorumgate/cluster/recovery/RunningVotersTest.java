package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.recovery.RunningVoters.Kind;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/**
 * Checks that recovery is allowed exactly when the old cluster cannot have a quorum. Of five voters, only n3's data
 * directory is available.
 */
class RunningVotersTest {
    private static final List<Member> VOTERS = List.of(voter("n1"), voter("n2"), voter("n3"), voter("n4"), voter("n5"));

    @Test
    void allowsRecoveryIfAllMembersAreUnreachable() {
        assertThat(rejectionReason("", Kind.SILENT, Kind.SILENT, Kind.SILENT, Kind.SILENT, Kind.SILENT))
                .isEmpty();
    }

    @Test
    void rejectsRecoveryWhileQuorumRespondsOrHasLeader() {
        assertThat(rejectionReason("", Kind.ANSWERS, Kind.ANSWERS, Kind.SILENT, Kind.ANSWERS, Kind.SILENT))
                .startsWith("the cluster is running: n1 answers; n2 answers; n4 answers. ");
        assertThat(rejectionReason("n2", Kind.ANSWERS, Kind.SILENT, Kind.SILENT, Kind.SILENT, Kind.SILENT))
                .startsWith("the cluster is running: n1 answers; a majority follows n2. ");
    }

    @Test
    void rejectsRecoveryWhileQuorumMayBeRunning() {
        assertThat(rejectionReason("", Kind.ANSWERS, Kind.LISTENS, Kind.SILENT, Kind.LISTENS, Kind.SILENT))
                .startsWith(
                        "the cluster may be running: n1 answers; n2 is listening, but cannot be queried: why; n4 is listening")
                .contains("--tls-ca-file");
    }

    @Test
    void availableDirectoriesCountTowardQuorum() {
        assertThat(rejectionReason("", Kind.ANSWERS, Kind.ANSWERS, Kind.SILENT, Kind.SILENT, Kind.SILENT))
                .startsWith("the nodes that own these directories can restore quorum: n1 answers; n2 answers");
        assertThat(rejectionReason("", Kind.ANSWERS, Kind.SILENT, Kind.SILENT, Kind.SILENT, Kind.SILENT))
                .isEmpty();
    }

    private static String rejectionReason(String leader, Kind... kinds) {
        List<RunningVoters.Response> responses = new ArrayList<>();
        for (int i = 0; i < kinds.length; i++) {
            responses.add(new RunningVoters.Response(VOTERS.get(i), kinds[i], kinds[i] == Kind.ANSWERS ? "" : "why"));
        }
        return new RunningVoters(responses, leader)
                .findReasonNotToRecover(planWithOneDirectory())
                .orElse("");
    }

    private static RecoveryPlan planWithOneDirectory() {
        ClusterConfiguration members = new ClusterConfiguration(7, VOTERS, List.of());
        DirectorySummary summary = new DirectorySummary(
                Path.of("data"),
                DataDirectory.Identity.forBootstrap("n3", "cluster", "i", "").asActiveMember(),
                OptionalLong.of(1),
                OptionalLong.empty(),
                new LogPosition(1, 9),
                members,
                new DirectorySummary.Contents(0, 0, 0),
                List.of(),
                ApplyFaults.NONE);
        return new RecoveryPlan(
                List.of(summary),
                summary,
                members,
                List.of(VOTERS.get(2)),
                VOTERS.stream().filter(each -> !each.name().equals("n3")).toList());
    }

    private static Member voter(String name) {
        return new Member(NodeId.of(name), "127.0.0.1:1", "127.0.0.1:2");
    }
}
