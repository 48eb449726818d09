package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which job loses its idempotency keys when the table is full. */
class KeySharesTest {
    private static final int CAPACITY = 100;

    private final TestReplica replica = new TestReplica();

    @ParameterizedTest
    @CsvSource({LogFormat.LASTING_RUNS + ", false", LogFormat.NEWEST + ", true"})
    void busyJobLosesItsOwnKeys(int format, boolean isRecognized) {
        start(format);
        push("billing", 0);
        replica.advanceTime(Duration.ofHours(5));
        replica.restart();

        pushMany("busy", 3 * CAPACITY);

        assertThat(replica.view().history().usedQuota().keys()).isEqualTo(CAPACITY);
        assertThat(isRetry("billing", 0)).isEqualTo(isRecognized);
        assertThat(isRetry("busy", 3 * CAPACITY - 1)).isTrue();
        assertThat(isRetry("busy", 0)).isFalse();
    }

    @Test
    void busyJobTakesHalfOfTheTableFromOldKeysOfQuietJobs() {
        fillWithQuietJobs();
        replica.advanceTime(Duration.ofMinutes(11));

        pushMany("busy", CAPACITY);

        assertThat(isRetry("busy", CAPACITY / 2)).isTrue();
        assertThat(isRetry("quiet" + CAPACITY / 2, 0)).isTrue();
        assertThat(window()).isEqualTo(Duration.ofSeconds(CAPACITY / 2 - 1));
    }

    @Test
    void busyJobTakesNoRecentKeysOfQuietJobs() {
        start(LogFormat.NEWEST);
        for (int job = 0; job < 80; job++) {
            push("quiet" + job, 0);
        }

        pushMany("busy", CAPACITY);

        for (int job = 0; job < 80; job++) {
            assertThat(isRetry("quiet" + job, 0)).isTrue();
        }
        assertThat(window()).isEqualTo(Duration.ofSeconds(19));
    }

    @Test
    void smallerQuotaEvictsKeysOfTheBusyJob() {
        start(LogFormat.NEWEST);
        push("billing", 0);
        pushMany("busy", CAPACITY - 2);
        assertThat(window()).isEqualTo(Duration.ofDays(1));

        replica.limitTables(new TableQuota(Long.MAX_VALUE, Long.MAX_VALUE, CAPACITY / 4));
        replica.drainBacklog();

        assertThat(replica.view().history().usedQuota().keys()).isEqualTo(CAPACITY / 4);
        assertThat(isRetry("billing", 0)).isTrue();
    }

    private void start(int format) {
        replica.useFormat(format);
        replica.limitTables(new TableQuota(Long.MAX_VALUE, Long.MAX_VALUE, CAPACITY));
        replica.run(TestRules.set("rules: [{match: '{}', aggregate: true}]"));
    }

    private void fillWithQuietJobs() {
        start(LogFormat.NEWEST);
        for (int job = 0; job < CAPACITY; job++) {
            push("quiet" + job, 0);
        }
    }

    private void pushMany(String job, int count) {
        for (int key = 0; key < count; key++) {
            replica.advanceTime(Duration.ofSeconds(1));
            push(job, key);
        }
    }

    private Outcome push(String job, int key) {
        Command add = TestRules.put(TestPushes.key(job), "# TYPE c counter\nc 1\n");
        return replica.run(new Command.Request(add, List.of(), Optional.of(new UUID(1, key))));
    }

    private boolean isRetry(String job, int key) {
        return ((Outcome.Accepted) push(job, key)).hint().orElse(null) instanceof Hint.Repeated;
    }

    private Duration window() {
        return replica.view()
                .history()
                .idempotencyKeys()
                .deduplicationWindow(replica.view().position().timeNanos(), CAPACITY)
                .truncatedTo(ChronoUnit.SECONDS);
    }
}
