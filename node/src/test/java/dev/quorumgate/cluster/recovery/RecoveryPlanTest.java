package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that a recovery plan selects the most up-to-date data directory, and never understates the possible data loss.
 */
class RecoveryPlanTest {
    private static final List<String> THREE_VOTERS = List.of("n1", "n2", "n3");

    @Test
    void selectsLogWithHighestTermThenIndex() throws Exception {
        assertThat(plan(directorySummary("n1", 3, 100), directorySummary("n2", 4, 50))
                        .bestDirectory()
                        .identity()
                        .node())
                .isEqualTo("n2");
        assertThat(plan(directorySummary("n1", 4, 51), directorySummary("n2", 4, 50))
                        .bestDirectory()
                        .identity()
                        .node())
                .isEqualTo("n1");
        assertThat(plan(directorySummary("n2", 4, 50), directorySummary("n1", 4, 50))
                        .bestDirectory()
                        .identity()
                        .node())
                .isEqualTo("n1");
    }

    @Test
    void guaranteesNoDataLossWithQuorumOfDirectories() throws Exception {
        RecoveryPlan plan = plan(directorySummary("n1", 3, 100), directorySummary("n3", 3, 90));

        assertThat(plan.hasStartableQuorum()).isTrue();
        assertThat(plan.hasAllAcknowledgedEntries()).isTrue();
        assertThat(plan.describeDataLoss()).startsWith("nothing that was acknowledged");
        assertThat(names(plan.intactVoters())).containsExactly("n1", "n3");
        assertThat(names(plan.missingVoters())).containsExactly("n2");
    }

    @Test
    void warnsAboutDataThatOnlyAbsentMembersHad() throws Exception {
        RecoveryPlan plan = plan(directorySummary("n2", 3, 100));

        assertThat(plan.hasStartableQuorum()).isFalse();
        assertThat(plan.hasAllAcknowledgedEntries()).isFalse();
        assertThat(plan.quorumSize()).isEqualTo(2);
        assertThat(plan.describeDataLoss())
                .isEqualTo("any entries that only n1, n3 had after entry 100; it is unknown how much, if anything");
    }

    @Test
    void treatsCorruptDirectoryAsMissing() throws Exception {
        RecoveryPlan plan = plan(
                directorySummary("n1", 3, 100),
                directorySummary("n2", 3, 80, THREE_VOTERS, List.of("a segment is damaged")));

        assertThat(plan.hasAllAcknowledgedEntries()).isFalse();
        assertThat(names(plan.missingVoters())).containsExactly("n2", "n3");
    }

    /** Two of four voters are not a quorum, but every quorum includes at least one of the two. */
    @Test
    void guaranteesNoDataLossIfDirectoriesIntersectEveryQuorum() throws Exception {
        List<String> four = List.of("n1", "n2", "n3", "n4");

        RecoveryPlan plan =
                plan(directorySummary("n1", 3, 100, four, List.of()), directorySummary("n2", 3, 90, four, List.of()));

        assertThat(plan.hasStartableQuorum()).isFalse();
        assertThat(plan.hasAllAcknowledgedEntries()).isTrue();
        assertThat(plan.describeDataLoss()).contains("every majority of the voters includes one");
        assertThat(plan(directorySummary("n1", 3, 100, four, List.of())).hasAllAcknowledgedEntries())
                .isFalse();
    }

    /** An isolated leader may have appended a configuration that no other member accepted. */
    @Test
    void usesMembershipOfMostUpToDateDirectory() throws Exception {
        DirectorySummary partitioned =
                withConfigurationAt(directorySummary("n1", 3, 100, List.of("n1", "n4", "n5"), List.of()), 100);

        RecoveryPlan plan = plan(partitioned, directorySummary("n2", 5, 90));

        assertThat(names(plan.configuration().voters())).containsExactly("n1", "n2", "n3");
        assertThat(plan.hasStartableQuorum()).isTrue();
    }

    @Test
    void usesLatestMembershipIfBestDirectoryIsCorrupt() throws Exception {
        DirectorySummary other =
                withConfigurationAt(directorySummary("n4", 3, 90, List.of("n1", "n4", "n5"), List.of()), 80);

        RecoveryPlan plan = plan(directorySummary("n1", 3, 100, THREE_VOTERS, List.of("a snapshot is damaged")), other);

        assertThat(names(plan.configuration().voters())).containsExactly("n1", "n4", "n5");
    }

    /**
     * While n4 is replacing n3, nodes n2 and n3 may have committed entries without ever seeing the membership change.
     */
    @Test
    void requiresOldAndNewQuorumDuringMembershipChange() throws Exception {
        ClusterConfiguration joint =
                new ClusterConfiguration(99, members("n1", "n2", "n4"), List.of(), members("n1", "n2", "n3"));

        RecoveryPlan plan = plan(
                withConfiguration(directorySummary("n1", 3, 100), joint),
                withConfiguration(directorySummary("n4", 3, 99), joint));

        assertThat(plan.hasStartableQuorum()).isFalse();
        assertThat(plan.hasAllAcknowledgedEntries()).isFalse();
        assertThat(plan.describeDataLoss()).startsWith("any entries that only n2, n3 had after entry 100");
        assertThat(plan(
                                withConfiguration(directorySummary("n1", 3, 100), joint),
                                withConfiguration(directorySummary("n2", 3, 99), joint))
                        .hasStartableQuorum())
                .isTrue();
    }

    @Test
    void rejectsDirectoriesOfDifferentClusters() {
        DirectorySummary other = directorySummary("n2", 3, 100);
        DataDirectory.Identity foreign = new DataDirectory.Identity("n2", "c2", "i", "", true);

        assertThatThrownBy(() -> plan(directorySummary("n1", 3, 1), withIdentity(other, foreign)))
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessage(
                        "the directories belong to different clusters: '/data/n1' to c1, '/data/n2' to c2; use those "
                                + "of one cluster");
    }

    private static RecoveryPlan plan(DirectorySummary... summaries) throws RefusedForSafetyException {
        return RecoveryPlan.of(List.of(summaries));
    }

    private static DirectorySummary directorySummary(String node, long term, long index) {
        return directorySummary(node, term, index, THREE_VOTERS, List.of());
    }

    private static DirectorySummary directorySummary(
            String node, long term, long index, List<String> voters, List<String> corruption) {
        return new DirectorySummary(
                Path.of("/data", node),
                new DataDirectory.Identity(node, "c1", "i-" + node, "", true),
                OptionalLong.of(term),
                OptionalLong.empty(),
                new LogPosition(term, index),
                new ClusterConfiguration(1, members(voters.toArray(String[]::new)), List.of()),
                new DirectorySummary.Contents(1, 2, 3),
                corruption,
                ApplyFaults.NONE);
    }

    private static List<Member> members(String... names) {
        return Stream.of(names)
                .map(each -> new Member(NodeId.of(each), each + ":9191", each + ":9192"))
                .toList();
    }

    private static DirectorySummary withConfigurationAt(DirectorySummary summary, long index) {
        return withConfiguration(
                summary, new ClusterConfiguration(index, summary.configuration().voters(), List.of()));
    }

    private static DirectorySummary withConfiguration(DirectorySummary summary, ClusterConfiguration configuration) {
        return new DirectorySummary(
                summary.directory(),
                summary.identity(),
                summary.term(),
                summary.snapshotIndex(),
                summary.lastEntry(),
                configuration,
                summary.contents(),
                summary.problems(),
                ApplyFaults.NONE);
    }

    private static DirectorySummary withIdentity(DirectorySummary summary, DataDirectory.Identity identity) {
        return new DirectorySummary(
                summary.directory(),
                identity,
                summary.term(),
                summary.snapshotIndex(),
                summary.lastEntry(),
                summary.configuration(),
                summary.contents(),
                summary.problems(),
                ApplyFaults.NONE);
    }

    private static Stream<String> names(List<Member> members) {
        return members.stream().map(Member::name);
    }
}
