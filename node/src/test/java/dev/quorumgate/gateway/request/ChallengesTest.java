package dev.quorumgate.gateway.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: a push without credentials counts only if no member receives its retry.
 *
 * <p>Method: two members with clocks that the test advances, and that differ by a day.
 */
class ChallengesTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RefusalLog log = new RefusalLog(nanos::get);
    private final Challenges other =
            new Challenges(() -> nanos.get() - Duration.ofDays(1).toNanos());
    private final List<RefusedPush> counted = new ArrayList<>();

    @Test
    void unansweredChallengeIsListedSoonAndCountedLater() {
        challenge(1, "host");
        challenge(1, "host");
        settleAfter(Duration.ofMillis(500));
        assertThat(log.entries()).isEmpty();

        settleAfter(Challenges.LIST_AFTER);
        assertThat(log.entries()).extracting(RefusedPush::count).containsExactly(2L);
        assertThat(counted).isEmpty();

        settleAfter(Challenges.COUNT_AFTER);
        settleAfter(Challenges.COUNT_AFTER);
        assertThat(counted).extracting(RefusedPush::count).containsExactly(2L);
        assertThat(log.entries()).isEqualTo(counted);
    }

    @Test
    void onlyALaterLoginWithTheSameFingerprintAnswers() {
        other.recordLogin(3);
        nanos.addAndGet(1000);
        IntStream.rangeClosed(1, 4).forEach(id -> challenge(id, "host"));
        nanos.addAndGet(1000);
        log.challenges().recordLogin(1);
        other.recordLogin(2);
        other.recordLogin(5);

        settleAfter(Challenges.COUNT_AFTER);

        assertThat(counted).extracting(RefusedPush::job).containsExactly("job3", "job4");
    }

    @Test
    void lateRetryLeavesNoTrace() {
        challenge(1, "host");
        settleAfter(Duration.ofSeconds(20));
        assertThat(log.entries()).hasSize(1);

        other.recordLogin(1);
        settleAfter(Challenges.COUNT_AFTER);

        assertThat(log.entries()).isEmpty();
        assertThat(counted).isEmpty();
    }

    @Test
    void forgottenLoginStillAnswers() {
        challenge(0, "host");
        IntStream.rangeClosed(0, Challenges.LOGINS_MAX).forEach(other::recordLogin);
        nanos.addAndGet(1000);
        challenge(-1, "host");

        settleAfter(Duration.ofMillis(Challenges.PERIOD_MILLIS));
        settleAfter(Challenges.COUNT_AFTER);

        assertThat(counted).extracting(RefusedPush::job).containsExactly("job-1");
    }

    @Test
    void challengeCountsBesideAThousandOtherLoginsPerSecond() {
        challenge(-1, "host");

        for (int second = 0; second <= Challenges.COUNT_AFTER.toSeconds(); second++) {
            IntStream.range(1000 * second, 1000 * (second + 1)).forEach(other::recordLogin);
            settleAfter(Duration.ofSeconds(1));
        }

        assertThat(counted).extracting(RefusedPush::job).containsExactly("job-1");
    }

    @Test
    void scannerDisplacesOnlyItself() {
        IntStream.range(1, 1000).forEach(id -> challenge(id, "scanner"));
        challenge(0, "host");
        IntStream.range(1000, 2000).forEach(id -> challenge(id, "scanner"));

        settleAfter(Challenges.LIST_AFTER);
        assertThat(log.entries()).hasSize(50).extracting(RefusedPush::job).contains("job0");

        settleAfter(Challenges.COUNT_AFTER);
        assertThat(counted)
                .hasSize(Challenges.OPEN_MAX)
                .extracting(RefusedPush::job)
                .contains("job0", "job1");
    }

    private void challenge(int id, String host) {
        RefusedPush push = new RefusedPush(
                Instant.EPOCH,
                "n1",
                host + ":" + id,
                "PUT",
                RefusedPush.toGroupingKey(Map.of("job", "job" + id)),
                false,
                401,
                Reason.NONE,
                1);
        log.challenges().add(id, push, unanswered -> {
            counted.add(unanswered);
            log.add(unanswered);
        });
    }

    private void settleAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        log.challenges().settle(fingerprints -> List.of(other.loginAges(fingerprints)));
    }
}
