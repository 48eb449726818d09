package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.leader.Expirer;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a group expires only after its TTL has elapsed while the cluster was operational.
 *
 * <p>Method: the real expirer runs with simulated clocks.
 */
class ExpiryTest {
    private static final GroupingKey POD = TestPushes.key("pods", "instance", "p1");
    private static final GroupingKey BACKUP = TestPushes.key("backup", "instance", "db");
    private static final Duration YEAR = Duration.ofDays(365);

    private StateView view = StateView.EMPTY;
    private Instant wallClock = Instant.parse("2026-01-01T00:00:00Z");
    private long nanoTime;
    private boolean isLeader = true;
    private boolean isFull;
    private final Expirer expirer = new Expirer(
            () -> view,
            command -> isFull
                    ? CompletableFuture.failedFuture(new StoreFullException("no space"))
                    : CompletableFuture.completedFuture(apply(command)),
            () -> isLeader,
            () -> nanoTime);

    enum Event {
        CLOCK_FORWARDS,
        CLOCK_BACKWARDS,
        PAUSED_LEADER,
        NO_LEADER,
        FULL_DISK,
        OLD_BACKUP
    }

    @Test
    void clientChoosesTtlWithGroupingLabel() throws IOException {
        apply(TestRules.set(TestRules.readManualExample("rules.md", "Let clients choose a TTL")));
        List<String> values = List.of("1h", "7d", "5m");
        values.forEach(ttl -> push(TestPushes.key("etl", "ttl", ttl)));

        runExpirerFor(Duration.ofMinutes(61));

        assertThat(values)
                .filteredOn(ttl ->
                        view.family(TestPushes.key("etl", "ttl", ttl), "m").isPresent())
                .containsExactly("7d", "5m");
    }

    @ParameterizedTest
    @EnumSource
    void ttlIgnoresClockJumpsAndOutages(Event event) throws IOException {
        apply(TestRules.set(TestRules.readManualExample("rules.md", "Expire old groups (TTL)")));
        push(POD);
        push(BACKUP);
        runExpirerFor(Duration.ofMinutes(30));

        switch (event) {
            case CLOCK_FORWARDS -> wallClock = wallClock.plus(YEAR);
            case CLOCK_BACKWARDS -> wallClock = wallClock.minus(YEAR);
            case PAUSED_LEADER -> advanceClocks(YEAR);
            case NO_LEADER, FULL_DISK -> {
                isFull = event == Event.FULL_DISK;
                isLeader = isFull;
                runExpirerFor(Duration.ofHours(2));
                isLeader = true;
                isFull = false;
            }
            case OLD_BACKUP -> {
                view = TestStateViews.rebuild(view);
                advanceClocks(YEAR);
            }
        }

        runExpirerFor(Duration.ofMinutes(29));
        assertThat(view.family(POD, "m")).isPresent();
        runExpirerFor(Duration.ofMinutes(2));
        assertThat(view.byKey().get(POD)).isNull();
        assertThat(view.family(BACKUP, "m")).isPresent();
    }

    @Test
    void nightlyJobStaysOverdueAfterGroupExpires() throws IOException {
        apply(TestRules.set(TestRules.readManualExample("rules.md", "Watch a nightly job")));
        push(BACKUP);
        Optional<GroupFamily> pushTime = view.family(BACKUP, "push_time_seconds");

        assertThat(TestJobs.problems(view, wallClock).overdue()).isEmpty();
        runExpirerFor(Duration.ofHours(73));
        assertThat(view.family(BACKUP, "m")).isEmpty();
        assertThat(view.family(BACKUP, "push_time_seconds")).isEqualTo(pushTime);
        assertThat(TestJobs.problems(view, wallClock).overdue())
                .singleElement()
                .satisfies(job -> assertThat(job.getValue()).isBetween(Duration.ofHours(47), Duration.ofHours(72)));
        runExpirerFor(Duration.ofDays(30));
        assertThat(view.byKey().size()).isZero();
        assertThat(TestJobs.problems(view, wallClock).overdue())
                .as("its schedule still expects it")
                .hasSize(1);
        apply(TestRules.set("rules: []"));
        assertThat(view.history().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 30})
    void undoRestoresPushTimeOfExpiredGroup(int hours) {
        apply(TestRules.set("rules: [{match: '{}', expected_every: 10m, expire_after: 1h, keep_push_time: 30d}]"));
        push(BACKUP);
        long pushTimeNanos = Objects.requireNonNull(view.byKey().get(BACKUP)).pushTimeNanos();
        runExpirerFor(Duration.ofHours(hours));
        apply(new Command.Delete(BACKUP));
        assertThat(view.byKey().get(BACKUP)).isNull();

        apply(new Command.Restore(List.of(BACKUP), true, StoreLimits.UNLIMITED));

        assertThat(Objects.requireNonNull(view.byKey().get(BACKUP)).pushTimeNanos())
                .isEqualTo(pushTimeNanos);
        assertThat(TestJobs.problems(view, wallClock).overdue()).hasSize(1);
    }

    @Test
    void previewListsGroupsThatExpireImmediately() throws SelectorTooExpensiveException {
        IntStream.range(0, 1200).forEach(i -> push(TestPushes.key("old" + i)));
        advanceClocks(Duration.ofHours(2));
        push(POD);
        Command.SetRules change = TestRules.set("rules: [{match: '{}', expire_after: 1h}]");

        assertThat(RulesPreview.of(view, change.rules(), wallClock).affected().get(RulesPreview.Effect.EXPIRES))
                .hasSize(1200)
                .doesNotContain(POD);
        apply(change);
        runExpirerFor(Duration.ofSeconds(20));
        assertThat(view.pushedSeriesCount()).isEqualTo(1);
        runExpirerFor(Duration.ofMinutes(1));
        Rules shorter = TestRules.set("rules: [{match: '{}', expire_after: 1h, keep_push_time: 1s}]")
                .rules();
        assertThat(RulesPreview.of(view, shorter, wallClock).affected().get(RulesPreview.Effect.LOSES_PUSH_TIME))
                .hasSize(1200);
    }

    @Test
    void previewListsGroupsWhosePushHandlingChanges() throws SelectorTooExpensiveException {
        push(POD);
        push(BACKUP);
        apply(TestRules.set("rules: [{match: 'job=\"backup\"', aggregate: true}]"));
        Rules next = TestRules.set(
                        "rules: [{match: 'job=\"pods\"', max_groups: 1, aggregate: true}]\naccess: [{user: a, match: 'job=\"pods\"', may: push}]")
                .rules();

        assertThat(RulesPreview.of(view, next, wallClock).affected())
                .containsEntry(RulesPreview.Effect.AT_LIMIT, List.of(POD))
                .containsEntry(RulesPreview.Effect.DENIED, List.of(BACKUP))
                .containsEntry(RulesPreview.Effect.STARTS_ADDING, List.of(POD))
                .containsEntry(RulesPreview.Effect.STOPS_ADDING, List.of(BACKUP));
    }

    @ParameterizedTest
    @CsvSource({"clicks, last, 1", "clicks, sum_recent, 0", "clicks_total, last, 0"})
    void previewReportsMetricThatStopsAggregating(String metric, String gauges, int groups)
            throws SelectorTooExpensiveException {
        String rule = "rules: [{match: '{}', aggregate: true, gauges: %s}]";
        apply(TestRules.set(rule.formatted("sum")));
        apply(TestRules.put(BACKUP, metric + " 683\n"));

        RulesPreview preview =
                RulesPreview.of(view, TestRules.set(rule.formatted(gauges)).rules(), wallClock);

        assertThat(preview.affected().get(RulesPreview.Effect.STOPS_ADDING)).hasSize(groups);
    }

    @Test
    void writesNothingWithoutExpiryRule() {
        runExpirerFor(Duration.ofHours(1));

        assertThat(view).isSameAs(StateView.EMPTY);
    }

    private void runExpirerFor(Duration time) {
        for (long seconds = 0; seconds < time.toSeconds(); seconds += 10) {
            advanceClocks(Duration.ofSeconds(10));
            expirer.run();
        }
    }

    private void advanceClocks(Duration time) {
        wallClock = wallClock.plus(time);
        nanoTime += time.toNanos();
    }

    private void push(GroupingKey key) {
        apply(TestRules.put(key, "m 1\n"));
    }

    private Outcome apply(Command command) {
        StateTransition transition = CommandExecutor.apply(
                view,
                new Batch(
                        view.position().appliedIndex() + 1,
                        ChronoUnit.NANOS.between(Instant.EPOCH, wallClock),
                        List.of(command)));
        view = transition.next();
        return transition.outcomes().get(0);
    }
}
