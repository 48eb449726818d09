package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Verifies that the jobs with the most refused pushes are tracked, however many jobs there are. */
class RefusalCountsTest {
    private static final int JOBS_MAX = 1000;

    private final RefusalCounts counts = new RefusalCounts();

    @Test
    void listsJobsByRefusalCountWithLastReason() {
        counts.record("b", "first");
        counts.record("b", "second");
        counts.record("c", "x");
        counts.record("a", "x".repeat(1000));

        assertThat(counts.topJobs(2))
                .containsExactly(
                        new RefusalCounts.Entry("b", 2, "second"), new RefusalCounts.Entry("a", 1, "x".repeat(200)));
        assertThat(counts.topJobs(10)).extracting(RefusalCounts.Entry::job).containsExactly("b", "a", "c");
    }

    @Test
    void evictsJobWithFewestRefusalsWhenFull() {
        for (int i = 0; i < JOBS_MAX; i++) {
            counts.record("often" + i, "x");
            counts.record("often" + i, "x");
        }
        counts.record("often0", "x");

        counts.record("new", "x");
        counts.record("newer", "x");

        assertThat(counts.topJobs(JOBS_MAX + 10))
                .hasSize(JOBS_MAX)
                .extracting(RefusalCounts.Entry::job)
                .contains("often0", "newer")
                .doesNotContain("new");
    }
}
