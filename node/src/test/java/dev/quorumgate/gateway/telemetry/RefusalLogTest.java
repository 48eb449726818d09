package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.text.Reason;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the list of refused pushes is bounded, and that a flood evicts as few unrelated entries as possible.
 */
class RefusalLogTest {
    private final RefusalLog log = new RefusalLog();

    @Test
    void floodFromOneJobDoesNotEvictOtherJobs() {
        recordRefusal("rare", 0, 400);
        IntStream.range(0, 1000).forEach(i -> recordRefusal("flood", i, 400));

        assertThat(log.entries()).hasSize(21).extracting(RefusedPush::job).contains("rare");
    }

    @Test
    void serverErrorsDoNotEvictClientErrors() {
        recordRefusal("rare", 0, 400);
        IntStream.range(0, 1000).forEach(i -> recordRefusal("job" + i, 0, 503));

        assertThat(log.entries()).hasSize(200).extracting(RefusedPush::job).contains("rare", "job999");
    }

    @Test
    void unauthorizedPushesHaveTheirOwnQuota() {
        IntStream.range(0, 200).forEach(i -> recordRefusal("job" + i, 0, 503));
        List<RefusedPush> others = log.entries();

        IntStream.range(0, 1000).forEach(i -> recordRefusal("job0", i, 401));
        assertThat(log.entries()).hasSize(210).containsAll(others);

        IntStream.range(0, 1000).forEach(i -> recordRefusal("job" + i, 0, 401));
        assertThat(log.entries()).hasSize(250).containsAll(others);
    }

    @Test
    void truncatesLongStrings() {
        recordRefusal("x".repeat(100_000), 0, 400);

        assertThat(log.entries().get(0).toProto().getSerializedSize()).isLessThan(2500);
    }

    private void recordRefusal(String job, int instance, int status) {
        log.add(new RefusedPush(
                Instant.EPOCH,
                "n1",
                "host:1",
                "PUT " + job,
                RefusedPush.toGroupingKey(Map.of("job", job, "instance", "i" + instance)),
                false,
                status,
                Reason.ofPublic(job),
                1));
    }
}
