package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.view.StateView;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the store size estimate, which the heap monitor uses, grows with added data but not with updated values.
 */
class StoreSizeEstimatorTest {
    private final StateView before = push(StateView.EMPTY, "a", generateLines("m{i=\"%d\"} 1\n"));

    @Test
    void estimateGrowsWithHistogramBuckets() {
        StateView after = push(
                before,
                "b",
                "# TYPE h histogram\n" + generateLines("h_bucket{le=\"%d\"} 1\n") + "h_sum 1\nh_count 1\n");

        assertThat(after.pushedSeriesCount()).isEqualTo(1001);
        assertThat(StoreSizeEstimator.estimateBytes(after))
                .isGreaterThan(StoreSizeEstimator.estimateBytes(before) + 10_000);
    }

    @Test
    void updatedValuesDoNotChangeEstimate() {
        assertThat(StoreSizeEstimator.estimateBytes(push(before, "a", generateLines("m{i=\"%d\"} 2\n"))))
                .isEqualTo(StoreSizeEstimator.estimateBytes(before));
    }

    private static String generateLines(String format) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> format.replace("%d", Integer.toString(i)))
                .collect(Collectors.joining());
    }

    private static StateView push(StateView view, String job, String body) {
        return CommandExecutor.dryRun(view, TestRules.put(TestPushes.key(job), body))
                .next();
    }
}
