package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Verifies that the jobs with the most refused pushes are tracked, however many jobs there are. */
class RefusalCountsTest {
    private static final int JOBS_MAX = 1000;

    private final RefusalCounts tally = new RefusalCounts();

    @Test
    void listsTheMostRefusedSourcesFirstWithTheirLastReason() {
        tally.count("b", "first");
        tally.count("b", "second");
        tally.count("c", "x");
        tally.count("a", "x".repeat(1000));

        assertThat(tally.top(2))
                .containsExactly(
                        new RefusalCounts.Entry("b", 2, "second"), new RefusalCounts.Entry("a", 1, "x".repeat(200)));
        assertThat(tally.top(10)).extracting(RefusalCounts.Entry::job).containsExactly("b", "a", "c");
    }

    @Test
    void keepsTheSourcesWithTheMostRefusals() {
        for (int i = 0; i < JOBS_MAX; i++) {
            tally.count("often" + i, "x");
            tally.count("often" + i, "x");
        }
        tally.count("often0", "x");

        tally.count("new", "x");
        tally.count("newer", "x");

        assertThat(tally.top(JOBS_MAX + 10))
                .hasSize(JOBS_MAX)
                .extracting(RefusalCounts.Entry::job)
                .contains("often0", "newer")
                .doesNotContain("new");
    }
}
