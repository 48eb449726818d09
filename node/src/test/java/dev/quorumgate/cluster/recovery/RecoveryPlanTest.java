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
    private static final List<String> THREE = List.of("n1", "n2", "n3");

    @Test
    void usesTheLongestLog() throws Exception {
        assertThat(plan(survey("n1", 3, 100), survey("n2", 4, 50))
                        .best()
                        .identity()
                        .node())
                .isEqualTo("n2");
        assertThat(plan(survey("n1", 4, 51), survey("n2", 4, 50))
                        .best()
                        .identity()
                        .node())
                .isEqualTo("n1");
        assertThat(plan(survey("n2", 4, 50), survey("n1", 4, 50))
                        .best()
                        .identity()
                        .node())
                .isEqualTo("n1");
    }

    @Test
    void promisesAllDataWithAMajorityPresent() throws Exception {
        RecoveryPlan plan = plan(survey("n1", 3, 100), survey("n3", 3, 90));

        assertThat(plan.isMajorityHere()).isTrue();
        assertThat(plan.holdsAllAcknowledged()).isTrue();
        assertThat(plan.loss()).startsWith("nothing that was acknowledged");
        assertThat(names(plan.intact())).containsExactly("n1", "n3");
        assertThat(names(plan.missing())).containsExactly("n2");
    }

    @Test
    void warnsAboutDataThatOnlyAbsentMembersHad() throws Exception {
        RecoveryPlan plan = plan(survey("n2", 3, 100));

        assertThat(plan.isMajorityHere()).isFalse();
        assertThat(plan.holdsAllAcknowledged()).isFalse();
        assertThat(plan.majority()).isEqualTo(2);
        assertThat(plan.loss())
                .isEqualTo("any entries that only n1, n3 had after entry 100; it is unknown how much, if anything");
    }

    @Test
    void doesNotCountADamagedDirectory() throws Exception {
        RecoveryPlan plan = plan(survey("n1", 3, 100), survey("n2", 3, 80, THREE, List.of("a segment is damaged")));

        assertThat(plan.holdsAllAcknowledged()).isFalse();
        assertThat(names(plan.missing())).containsExactly("n2", "n3");
    }

    /** Two of four voters are not a quorum, but every quorum includes at least one of the two. */
    @Test
    void knowsWhenAMajorityMustHaveLeftData() throws Exception {
        List<String> four = List.of("n1", "n2", "n3", "n4");

        RecoveryPlan plan = plan(survey("n1", 3, 100, four, List.of()), survey("n2", 3, 90, four, List.of()));

        assertThat(plan.isMajorityHere()).isFalse();
        assertThat(plan.holdsAllAcknowledged()).isTrue();
        assertThat(plan.loss()).contains("every majority of the voters includes one");
        assertThat(plan(survey("n1", 3, 100, four, List.of())).holdsAllAcknowledged())
                .isFalse();
    }

    /** An isolated leader may have appended a configuration that no other member accepted. */
    @Test
    void usesTheConfigurationOfTheMostCompleteDirectory() throws Exception {
        DirectorySummary cutOff = withConfigurationAt(survey("n1", 3, 100, List.of("n1", "n4", "n5"), List.of()), 100);

        RecoveryPlan plan = plan(cutOff, survey("n2", 5, 90));

        assertThat(names(plan.configuration().voters())).containsExactly("n1", "n2", "n3");
        assertThat(plan.isMajorityHere()).isTrue();
    }

    @Test
    void usesTheLatestConfigurationWhenTheMostCompleteDirectoryIsDamaged() throws Exception {
        DirectorySummary other = withConfigurationAt(survey("n4", 3, 90, List.of("n1", "n4", "n5"), List.of()), 80);

        RecoveryPlan plan = plan(survey("n1", 3, 100, THREE, List.of("a snapshot is damaged")), other);

        assertThat(names(plan.configuration().voters())).containsExactly("n1", "n4", "n5");
    }

    /**
     * While n4 is replacing n3, nodes n2 and n3 may have committed entries without ever seeing the membership change.
     */
    @Test
    void asksOldAndNewVotersDuringAChange() throws Exception {
        ClusterConfiguration exchange =
                new ClusterConfiguration(99, members("n1", "n2", "n4"), List.of(), members("n1", "n2", "n3"));

        RecoveryPlan plan = plan(
                withConfiguration(survey("n1", 3, 100), exchange), withConfiguration(survey("n4", 3, 99), exchange));

        assertThat(plan.isMajorityHere()).isFalse();
        assertThat(plan.holdsAllAcknowledged()).isFalse();
        assertThat(plan.loss()).startsWith("any entries that only n2, n3 had after entry 100");
        assertThat(plan(
                                withConfiguration(survey("n1", 3, 100), exchange),
                                withConfiguration(survey("n2", 3, 99), exchange))
                        .isMajorityHere())
                .isTrue();
    }

    @Test
    void refusesDirectoriesOfDifferentClusters() {
        DirectorySummary other = survey("n2", 3, 100);
        DataDirectory.Identity foreign = new DataDirectory.Identity("n2", "c2", "i", "", true);

        assertThatThrownBy(() -> plan(survey("n1", 3, 1), withIdentity(other, foreign)))
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessage(
                        "the directories belong to different clusters: '/data/n1' to c1, '/data/n2' to c2; use those "
                                + "of one cluster");
    }

    private static RecoveryPlan plan(DirectorySummary... surveys) throws RefusedForSafetyException {
        return RecoveryPlan.of(List.of(surveys));
    }

    private static DirectorySummary survey(String node, long term, long index) {
        return survey(node, term, index, THREE, List.of());
    }

    private static DirectorySummary survey(
            String node, long term, long index, List<String> voters, List<String> damage) {
        return new DirectorySummary(
                Path.of("/data", node),
                new DataDirectory.Identity(node, "c1", "i-" + node, "", true),
                OptionalLong.of(term),
                OptionalLong.empty(),
                new LogPosition(term, index),
                new ClusterConfiguration(1, members(voters.toArray(String[]::new)), List.of()),
                new DirectorySummary.Contents(1, 2, 3),
                damage,
                ApplyFaults.NONE);
    }

    private static List<Member> members(String... names) {
        return Stream.of(names)
                .map(each -> new Member(NodeId.of(each), each + ":9191", each + ":9192"))
                .toList();
    }

    private static DirectorySummary withConfigurationAt(DirectorySummary survey, long index) {
        return withConfiguration(
                survey, new ClusterConfiguration(index, survey.configuration().voters(), List.of()));
    }

    private static DirectorySummary withConfiguration(DirectorySummary survey, ClusterConfiguration configuration) {
        return new DirectorySummary(
                survey.directory(),
                survey.identity(),
                survey.term(),
                survey.snapshotIndex(),
                survey.last(),
                configuration,
                survey.contents(),
                survey.damage(),
                ApplyFaults.NONE);
    }

    private static DirectorySummary withIdentity(DirectorySummary survey, DataDirectory.Identity identity) {
        return new DirectorySummary(
                survey.directory(),
                identity,
                survey.term(),
                survey.snapshotIndex(),
                survey.last(),
                survey.configuration(),
                survey.contents(),
                survey.damage(),
                ApplyFaults.NONE);
    }

    private static Stream<String> names(List<Member> members) {
        return members.stream().map(Member::name);
    }
}
