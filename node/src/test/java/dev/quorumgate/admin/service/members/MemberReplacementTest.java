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

    private static final ClusterConfiguration THREE =
            new ClusterConfiguration(7, List.of(member("n1"), N2, member("n3")), List.of());

    @Test
    void asksAWorkingMemberLast() {
        assertThat(steps(THREE, N2, N5, true, id -> true))
                .containsExactly("n1 n2 n3 | n5", "n1 n2 n3 n5 |", "n1 n3 n5 |");
    }

    @Test
    void removesALostMemberBeforeTheNewOneGetsAVote() {
        assertThat(steps(THREE, N2, N5, true, without("n2")))
                .containsExactly("n1 n2 n3 | n5", "n1 n3 | n5", "n1 n3 n5 |");
    }

    @Test
    void removesTheOlderOfTwoMembersWithOneName() {
        for (Predicate<NodeId> healthy : List.<Predicate<NodeId>>of(id -> true, without("n2"))) {
            assertThat(steps(THREE, N2, NEW_N2, true, healthy)).containsExactly("n1 n3 |", "n1 n2 n3 |");
        }
    }

    @Test
    void replacesANonVotingMemberInOneStep() {
        ClusterConfiguration four = THREE.adding(N4);

        assertThat(steps(four, N4, N5, false, id -> true)).containsExactly("n1 n2 n3 | n5");
    }

    @Test
    void aSingleMemberCanBeReplaced() {
        ClusterConfiguration one = new ClusterConfiguration(7, List.of(N2), List.of());

        assertThat(steps(one, N2, N5, true, id -> true)).containsExactly("n2 | n5", "n2 n5 |", "n5 |");
    }

    /**
     * A new leader must be able to resume a replacement from only the current configuration and the operator's command.
     */
    @Test
    void canResumeAfterEachStep() {
        for (Member coming : List.of(N5, NEW_N2)) {
            for (Predicate<NodeId> healthy : List.<Predicate<NodeId>>of(id -> true, without("n2"))) {
                ClusterConfiguration now = THREE;
                ClusterConfiguration target = new MemberReplacement(Optional.of(N2), coming, true).target(now);
                for (int i = 0; i < 3 && !now.equals(target); i++) {
                    Optional<Member> leaving = Optional.of(N2).filter(now.all()::contains);
                    MemberReplacement takenUp = new MemberReplacement(leaving, coming, true);
                    assertThat(takenUp.target(now)).isEqualTo(target);
                    now = takenUp.next(now, healthy).orElseThrow();
                }
                assertThat(now).isEqualTo(target);
            }
        }
    }

    private static List<String> steps(
            ClusterConfiguration from, Member leaving, Member coming, boolean votes, Predicate<NodeId> isHealthy) {
        MemberReplacement replacement = new MemberReplacement(Optional.of(leaving), coming, votes);
        List<String> steps = new ArrayList<>();
        ClusterConfiguration now = from;
        while (true) {
            Optional<ClusterConfiguration> next = replacement.next(now, isHealthy);
            if (next.isEmpty()) {
                assertThat(now).isEqualTo(replacement.target(from));
                return steps;
            }
            assertThat(now.votersThatDiffer(next.get())).isLessThanOrEqualTo(1);
            assertThat(next.get().all().stream().map(Member::name)).doesNotHaveDuplicates();
            now = next.get();
            steps.add(names(now.voters()) + " |" + (now.nonVoters().isEmpty() ? "" : " " + names(now.nonVoters())));
        }
    }

    private static String names(List<Member> members) {
        return String.join(" ", members.stream().map(Member::name).toList());
    }

    private static Predicate<NodeId> without(String... names) {
        Set<NodeId> gone = Set.copyOf(Stream.of(names).map(NodeId::of).toList());
        return id -> !gone.contains(id);
    }

    private static Member member(String id) {
        return new Member(NodeId.of(id), id + ":1", id + ":2");
    }
}
