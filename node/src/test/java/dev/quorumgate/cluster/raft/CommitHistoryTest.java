package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitHistoryTest {
    @Test
    void entryBecomesOverdueTenSecondsAfterItsCommit() {
        CommitHistory history = new CommitHistory();

        history.record(7);
        for (int second = 1; second < 10; second++) {
            history.record(1_000_000);
        }
        assertThat(history.overdueIndex()).isEmpty();

        history.record(1_000_000);
        assertThat(history.overdueIndex()).hasValue(7);
        history.record(1_000_000);
        assertThat(history.overdueIndex()).hasValue(1_000_000);
    }
}
