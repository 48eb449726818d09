package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.AppliedBatches;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a retried batch, or a push with a repeated idempotency key, is applied only once, even after a restart,
 * and that the deduplication state is bounded.
 */
class ExactlyOnceTest {
    private static final GroupingKey KEY = TestPushes.key("a");
    private static final Command ADD = TestRules.put(KEY, "# TYPE c counter\nc 1\n");

    private int format = LogFormat.RULES;
    private StateView view = CommandExecutor.dryRun(
                    StateView.EMPTY, TestRules.set("rules: [{match: '{}', aggregate: true}]"))
            .next();

    @Test
    void batchRetriedAfterRestartReturnsOriginalOutcomes() {
        Command[] batch = {new Command.Delete(KEY), ADD, TestPushes.failure(KEY, "because")};
        List<Outcome> first = applyBatch("n1", 1, batch);
        applyBatch("n2", 1, ADD);
        view = TestStateViews.rebuild(view);

        assertThat(applyBatch("n1", 1, batch)).isEqualTo(first);
        assertThat(total()).isEqualTo(2);
    }

    @ParameterizedTest(name = "format {0}")
    @CsvSource({"13, 1", "14, 2"})
    void retriedBatchDoesNotOverwriteNewerPushFromFormat14(int logFormat, double value) {
        view = StateView.EMPTY;
        format = logFormat;
        applyBatch("n1", 1, ADD);
        applyBatch("n2", 1, TestRules.put(KEY, "# TYPE c counter\nc 2\n"));
        view = TestStateViews.rebuild(view);

        assertThat(applyBatch("n1", 1, ADD)).containsExactly(Outcome.ACCEPTED);
        assertThat(total()).isEqualTo(value);
    }

    @Test
    void appliesOvertakenBatchWithoutAggregation() {
        view = StateView.EMPTY;
        format = LogFormat.NEWEST;
        for (int call = 2; call <= AppliedBatches.CALLS_MAX + 2; call++) {
            applyBatch("n1", call, ADD);
        }

        assertThat(applyBatch("n1", 1, TestRules.put(KEY, "# TYPE c counter\nc 2\n")))
                .containsExactly(Outcome.ACCEPTED);
        assertThat(total()).isEqualTo(2);
    }

    @Test
    void skipsBatchOlderThanDeduplicationWindow() {
        for (int call = 1; call <= AppliedBatches.CALLS_MAX + 1; call++) {
            applyBatch("n1", 2L * call, ADD);
        }

        assertThat(applyBatch("n1", 2, ADD)).containsExactly(new Outcome.RetryTooLate());
        assertThat(applyBatch("n1", 9, ADD)).as("overtaken, but new").containsExactly(Outcome.ACCEPTED);
        assertThat(total()).isEqualTo(AppliedBatches.CALLS_MAX + 2);
    }

    @Test
    void keepsOnlyFirstNoticesOfBatch() {
        Outcome notice = new Outcome.Accepted(0, Optional.of(new Hint.MetricNotice("unknown parameter")));
        Batch.Origin origin = new Batch.Origin("n1", 1, 6);

        AppliedBatches batches = view.history().batches().with(origin, Collections.nCopies(6, notice), 1);

        assertThat(batches.outcomesOf(origin, /* rejectsOld= */ true))
                .contains(List.of(notice, notice, notice, notice, Outcome.ACCEPTED, Outcome.ACCEPTED));
    }

    @Test
    void evictsLeastRecentlyActiveProposer() {
        for (int i = 0; i < AppliedBatches.PROPOSERS_MAX; i++) {
            applyBatch("busy", i, ADD);
            applyBatch("n" + i, 1, ADD);
        }

        assertThat(view.history().batches().proposers().size()).isEqualTo(AppliedBatches.PROPOSERS_MAX);
        assertThat(view.history().batches().proposers().get("n0")).isNull();
    }

    @Test
    void retainsIdempotencyKeyForOneDay() {
        long day = IdempotencyKeys.RETENTION.toNanos();
        List<Double> totals = new ArrayList<>();
        for (long time : new long[] {1, day, day + 2}) {
            view = CommandExecutor.apply(
                            view,
                            new Batch(
                                    time,
                                    time,
                                    List.of(new Command.Request(ADD, List.of(), Optional.of(new UUID(1, 2))))))
                    .next();
            totals.add(total());
        }

        assertThat(totals).containsExactly(1.0, 1.0, 2.0);
    }

    @Test
    void evictsOldestIdempotencyKeyAtCapacity() {
        IdempotencyKeys keys = IdempotencyKeys.EMPTY;
        for (int i = 0; i <= IdempotencyKeys.KEYS_MAX; i++) {
            keys = keys.with(new IdempotencyKeys.AcceptedRequest(new UUID(0, i), 0, 0, i, i));
            keys = keys.needsEviction(i, Long.MAX_VALUE) ? keys.evictOne(i) : keys;
        }

        assertThat(keys.byId().firstKey()).isEqualTo(new UUID(0, 1));
        assertThat(keys.deduplicationWindow(300_001, Long.MAX_VALUE)).isEqualTo(Duration.ofNanos(300_000));
    }

    private List<Outcome> applyBatch(String proposer, long call, Command... commands) {
        StateTransition transition = CommandExecutor.apply(
                view,
                new Batch(
                        view.position().appliedIndex() + 1,
                        1,
                        List.of(commands),
                        format,
                        OptionalLong.empty(),
                        TableQuota.UNLIMITED,
                        List.of(new Batch.Origin(proposer, call, commands.length))));
        view = transition.next();
        return transition.outcomes();
    }

    private double total() {
        return NaiveRules.counterValues(
                        List.of(view.family(KEY, "c").orElseThrow().family()))
                .values()
                .iterator()
                .next();
    }
}
