package dev.quorumgate.alarms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.Member;
import dev.quorumgate.cluster.NodeId;
import dev.quorumgate.cluster.NodeReport;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The rounds of a follower. */
class LeaderRoundTest {
    private static final Member SELF = new Member("n1", "a", 1, 2);
    private static final Member LEADER = new Member("n2", "b", 1, 2);
    private static final Member THIRD = new Member("n3", "c", 1, 2);

    private final PushAdmission admission = new PushAdmission();
    private final List<Member> asked = new ArrayList<>();
    private Optional<Member> leader = Optional.of(LEADER);

    @SuppressWarnings("NullAway") // only a leader looks at the disk
    private final LeaderRound round = new LeaderRound(
            SELF.id(),
            new Peers(),
            new Leaderless(),
            null,
            new AlarmBoard(Clock.systemUTC(), () -> {}),
            admission,
            Clock.systemUTC());

    @Test
    void asksTheLeaderOnlyAfterItsRequestsHaveStopped() {
        round.round();
        asked.clear();
        admission.receive(false, 1);
        round.round();
        assertThat(asked).isEmpty();

        await().until(() -> {
            round.round();
            return asked.contains(LEADER);
        });
        assertThat(asked).containsExactly(LEADER);
    }

    @Test
    void asksAllOthersWithoutALeader() {
        admission.receive(false, 1);
        leader = Optional.empty();

        round.round();

        assertThat(asked).containsExactly(LEADER, THIRD);
    }

    private final class Peers implements ClusterPeers {
        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public Optional<Member> leader() {
            return leader;
        }

        @Override
        public boolean isDrained() {
            return false;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public List<Member> voters() {
            return members();
        }

        @Override
        public List<Member> members() {
            return List.of(SELF, LEADER, THIRD);
        }

        @Override
        public CompletableFuture<?> transferLeadership(NodeId next, Duration patience) {
            throw new AssertionError("a follower has no leadership to transfer");
        }

        @Override
        public CompletableFuture<NodeReport> ask(Member member, boolean pushesRefused, long term, Duration patience) {
            asked.add(member);
            return new CompletableFuture<>();
        }
    }
}
