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
    private final StateView before = push(StateView.EMPTY, "a", lines("m{i=\"%d\"} 1\n"));

    @Test
    void aLongHistogramCountsByItsBuckets() {
        StateView after =
                push(before, "b", "# TYPE h histogram\n" + lines("h_bucket{le=\"%d\"} 1\n") + "h_sum 1\nh_count 1\n");

        assertThat(after.pushedSeriesCount()).isEqualTo(1001);
        assertThat(StoreSizeEstimator.of(after)).isGreaterThan(StoreSizeEstimator.of(before) + 10_000);
    }

    @Test
    void newValuesAreNoGrowth() {
        assertThat(StoreSizeEstimator.of(push(before, "a", lines("m{i=\"%d\"} 2\n"))))
                .isEqualTo(StoreSizeEstimator.of(before));
    }

    private static String lines(String format) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> format.replace("%d", Integer.toString(i)))
                .collect(Collectors.joining());
    }

    private static StateView push(StateView view, String job, String body) {
        return CommandExecutor.tried(view, TestRules.put(TestPushes.key(job), body))
                .next();
    }
}
