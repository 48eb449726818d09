package dev.quorumgate.cluster.raft.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.NoPeers;
import dev.quorumgate.cluster.raft.base.Leadership;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks that a read index is confirmed only if no newer leader can exist. The test controls when each voter responds.
 */
class ReadIndexRoundsTest {
    private static final Member SELF = new Member("n1", "host1", 1, 2);
    private static final Member SECOND = new Member("n2", "host2", 1, 2);
    private static final Member THIRD = new Member("n3", "host3", 1, 2);
    private static final Member FOURTH = new Member("n4", "host4", 1, 2);

    private final FakeLeadership leadership = new FakeLeadership();
    private final FakeLink link = new FakeLink();
    private final ReadIndexRounds rounds = new ReadIndexRounds(leadership, link, Duration.ofSeconds(1));

    @Test
    void confirmsCommitIndexOnceQuorumReportsNoHigherTerm() {
        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();
        assertThat(response).isNotDone();

        link.respondWithTerm("n2", 5);

        assertThat(response).isCompletedWithValue(new ReadIndexResult.Confirmed(100));
    }

    @Test
    void returnsCommitIndexFromStartOfRound() {
        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();
        leadership.commitIndex = 200;

        link.respondWithTerm("n2", 5);

        assertThat(response).isCompletedWithValue(new ReadIndexResult.Confirmed(100));
    }

    @Test
    void failsIfVoterReportsHigherTerm() {
        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();

        link.respondWithTerm("n3", 6);

        assertThat(response.join()).isInstanceOf(ReadIndexResult.Unconfirmed.class);
    }

    @Test
    void failsIfLeaderStepsDownDuringRound() {
        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();
        leadership.ready = false;

        link.respondWithTerm("n2", 5);

        assertThat(response.join()).isEqualTo(new ReadIndexResult.Unconfirmed("the leader changed", List.of()));
    }

    @Test
    void failsIfLeaderIsReelectedDuringRound() {
        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();
        leadership.term = 7;

        link.respondWithTerm("n2", 5);

        assertThat(response.join()).isInstanceOf(ReadIndexResult.Unconfirmed.class);
    }

    @Test
    void failureListsUnreachableMembers() {
        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();

        link.failRequest("n2");
        assertThat(response).isNotDone();
        link.failRequest("n3");

        assertThat(response.join())
                .isEqualTo(
                        new ReadIndexResult.Unconfirmed("a majority did not confirm the leader", List.of("n2", "n3")));
    }

    @Test
    void readDuringRoundWaitsForNextRound() {
        CompletableFuture<ReadIndexResult> first = rounds.confirmReadIndex();
        leadership.commitIndex = 200;
        CompletableFuture<ReadIndexResult> second = rounds.confirmReadIndex();
        CompletableFuture<ReadIndexResult> third = rounds.confirmReadIndex();
        assertThat(link.requests).hasSize(2);

        link.respondWithTerm("n2", 5);
        assertThat(first).isCompletedWithValue(new ReadIndexResult.Confirmed(100));
        assertThat(second).isNotDone();
        link.respondWithTerm("n3", 5);

        assertThat(second).isCompletedWithValue(new ReadIndexResult.Confirmed(200));
        assertThat(third).isCompletedWithValue(new ReadIndexResult.Confirmed(200));
    }

    @Test
    void requiresOldAndNewQuorumDuringMembershipChange() {
        leadership.voters = List.of(SELF, THIRD, FOURTH);
        leadership.previousVoters = List.of(SELF, SECOND, THIRD);

        CompletableFuture<ReadIndexResult> response = rounds.confirmReadIndex();
        link.respondWithTerm("n4", 5);
        assertThat(response).isNotDone();
        link.respondWithTerm("n2", 5);

        assertThat(response).isCompletedWithValue(new ReadIndexResult.Confirmed(100));
    }

    @Test
    void singleNodeConfirmsWithoutSendingRequests() {
        leadership.voters = List.of(SELF);

        assertThat(rounds.confirmReadIndex()).isCompletedWithValue(new ReadIndexResult.Confirmed(100));
        assertThat(link.requests).isEmpty();
    }

    @Test
    void nonLeaderFailsWithoutSendingRequests() {
        leadership.ready = false;

        assertThat(rounds.confirmReadIndex().join()).isInstanceOf(ReadIndexResult.Unconfirmed.class);
        assertThat(link.requests).isEmpty();
    }

    private static final class FakeLeadership implements Leadership {
        boolean ready = true;
        long term = 5;
        long commitIndex = 100;
        List<Member> voters = List.of(SELF, SECOND, THIRD);
        List<Member> previousVoters = List.of();

        @Override
        public NodeId self() {
            return SELF.id();
        }

        @Override
        public boolean isReadyLeader() {
            return ready;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public long commitIndex() {
            return commitIndex;
        }

        @Override
        public List<Member> voters() {
            return voters;
        }

        @Override
        public List<Member> previousVoters() {
            return previousVoters;
        }
    }

    private static final class FakeLink extends NoPeers {
        record TermRequest(String voter, CompletableFuture<Long> response) {}

        final List<TermRequest> requests = new ArrayList<>();

        void respondWithTerm(String voter, long term) {
            removeLatestRequest(voter).complete(term);
        }

        void failRequest(String voter) {
            removeLatestRequest(voter).completeExceptionally(new IllegalStateException("unreachable"));
        }

        /**
         * Removes the latest request to the voter, and returns its response future. Requests from earlier rounds no
         * longer matter.
         */
        private CompletableFuture<Long> removeLatestRequest(String voter) {
            for (int i = requests.size() - 1; i >= 0; i--) {
                if (requests.get(i).voter.equals(voter)) {
                    return requests.remove(i).response;
                }
            }
            throw new AssertionError(voter + " was not asked");
        }

        @Override
        public CompletableFuture<Long> currentTerm(Member voter, Duration timeout) {
            CompletableFuture<Long> response = new CompletableFuture<>();
            requests.add(new TermRequest(voter.name(), response));
            return response;
        }
    }
}
