package dev.quorumgate.admin.service.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Goal: each step of a member replacement changes at most one voter, and preserves as much fault tolerance as possible.
 */
class MemberReplacementTest {
    private static final Member N2 = member("n2");
    private static final Member N4 = member("n4");
    private static final Member N5 = member("n5~00000005");
    private static final Member NEW_N2 = member("n2~00000002");

    private static final ClusterConfiguration THREE_VOTERS =
            new ClusterConfiguration(7, List.of(member("n1"), N2, member("n3")), List.of());

    @Test
    void removesHealthyMemberAfterPromotingReplacement() {
        assertThat(replacementSteps(THREE_VOTERS, N2, N5, true, id -> true))
                .containsExactly("n1 n2 n3 | n5", "n1 n2 n3 n5 |", "n1 n3 n5 |");
    }

    @Test
    void removesLostMemberBeforePromotingReplacement() {
        assertThat(replacementSteps(THREE_VOTERS, N2, N5, true, healthyExcept("n2")))
                .containsExactly("n1 n2 n3 | n5", "n1 n3 | n5", "n1 n3 n5 |");
    }

    @Test
    void removesOldMemberFirstIfReplacementHasSameName() {
        for (Predicate<NodeId> healthy : List.<Predicate<NodeId>>of(id -> true, healthyExcept("n2"))) {
            assertThat(replacementSteps(THREE_VOTERS, N2, NEW_N2, true, healthy))
                    .containsExactly("n1 n3 |", "n1 n2 n3 |");
        }
    }

    @Test
    void replacesNonVoterInOneStep() {
        ClusterConfiguration withNonVoter = THREE_VOTERS.withNonVoter(N4);

        assertThat(replacementSteps(withNonVoter, N4, N5, false, id -> true)).containsExactly("n1 n2 n3 | n5");
    }

    @Test
    void replacesSoleMember() {
        ClusterConfiguration singleVoter = new ClusterConfiguration(7, List.of(N2), List.of());

        assertThat(replacementSteps(singleVoter, N2, N5, true, id -> true))
                .containsExactly("n2 | n5", "n2 n5 |", "n5 |");
    }

    /**
     * A new leader must be able to resume a replacement from only the current configuration and the operator's command.
     */
    @Test
    void canResumeAfterEachStep() {
        for (Member joining : List.of(N5, NEW_N2)) {
            for (Predicate<NodeId> healthy : List.<Predicate<NodeId>>of(id -> true, healthyExcept("n2"))) {
                ClusterConfiguration current = THREE_VOTERS;
                ClusterConfiguration target =
                        new MemberReplacement(Optional.of(N2), joining, true).finalConfiguration(current);
                for (int i = 0; i < 3 && !current.equals(target); i++) {
                    Optional<Member> leaving = Optional.of(N2).filter(current.allMembers()::contains);
                    MemberReplacement resumed = new MemberReplacement(leaving, joining, true);
                    assertThat(resumed.finalConfiguration(current)).isEqualTo(target);
                    current = resumed.nextConfiguration(current, healthy).orElseThrow();
                }
                assertThat(current).isEqualTo(target);
            }
        }
    }

    private static List<String> replacementSteps(
            ClusterConfiguration from, Member leaving, Member joining, boolean isVoter, Predicate<NodeId> isHealthy) {
        MemberReplacement replacement = new MemberReplacement(Optional.of(leaving), joining, isVoter);
        List<String> steps = new ArrayList<>();
        ClusterConfiguration current = from;
        while (true) {
            Optional<ClusterConfiguration> next = replacement.nextConfiguration(current, isHealthy);
            if (next.isEmpty()) {
                assertThat(current).isEqualTo(replacement.finalConfiguration(from));
                return steps;
            }
            assertThat(current.countChangedVoters(next.get())).isLessThanOrEqualTo(1);
            assertThat(next.get().allMembers().stream().map(Member::name)).doesNotHaveDuplicates();
            current = next.get();
            steps.add(joinNames(current.voters()) + " |"
                    + (current.nonVoters().isEmpty() ? "" : " " + joinNames(current.nonVoters())));
        }
    }

    private static String joinNames(List<Member> members) {
        return String.join(" ", members.stream().map(Member::name).toList());
    }

    private static Predicate<NodeId> healthyExcept(String... names) {
        Set<NodeId> unhealthy = Set.copyOf(Stream.of(names).map(NodeId::of).toList());
        return id -> !unhealthy.contains(id);
    }

    private static Member member(String id) {
        return new Member(NodeId.of(id), id + ":1", id + ":2");
    }
}
