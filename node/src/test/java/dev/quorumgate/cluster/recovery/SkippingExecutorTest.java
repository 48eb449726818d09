package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Checks that recovery skips only the commands that fail. Runs the real state machine behind a wrapper that injects
 * failures.
 */
class SkippingExecutorTest {
    private static final GroupingKey BAD = GroupingKey.ofJob("bad");

    @Test
    void skipsOnlyFailingCommandsAndAppliesRetriedBatchOnce() throws Exception {
        Command aliceRequest = new Command.Request(push("bad"), List.of("alice"), Optional.empty());
        List<Command> commands = List.of(aliceRequest, push("sum"), push("sum"), push("bad"), push("sum"));
        List<Batch.Origin> origins = List.of(new Batch.Origin("n1", 1, 2), new Batch.Origin("n2", 1, 3));
        Batch rules = entry(1, TestRules.set("rules: [{match: 'job=\"sum\"', aggregate: true}]"));
        SkippingExecutor executor = executorFailingWith(SkippingExecutorTest::throwSimulatedBug);

        StateView view = executor.apply(
                StateView.EMPTY,
                List.of(
                        rules,
                        new Batch(
                                2, 2, commands, LogFormat.NEWEST, OptionalLong.empty(), TableQuota.UNLIMITED, origins),
                        new Batch(
                                3, 3, commands, LogFormat.NEWEST, OptionalLong.empty(), TableQuota.UNLIMITED, origins),
                        entry(4, push("later"))));

        StateView expected = executorFailingWith(SkippingExecutorTest::throwSimulatedBug)
                .apply(
                        StateView.EMPTY,
                        List.of(rules, entry(2, push("other"), push("sum"), push("sum"), push("other"), push("sum"))));
        GroupingKey sum = GroupingKey.ofJob("sum");
        assertThat(view.groupDigest(sum)).isNotZero().isEqualTo(expected.groupDigest(sum));
        assertThat(view.hasJob("later")).isTrue();
        ApplyFaults faults = executor.collectFaults(view, Instant.EPOCH);
        assertThat(faults.remainingError()).isEmpty();
        assertThat(faults.skipped()).extracting(SkippedCommand::users).containsExactly(List.of("alice"), List.of());
        assertThat(faults.skipped()).allSatisfy(skipped -> {
            assertThat(skipped.index()).isEqualTo(2);
            assertThat(skipped.time()).isEqualTo(Instant.EPOCH.plusNanos(2));
            assertThat(skipped.kind()).isEqualTo("push");
            assertThat(skipped.groups()).containsExactly("{job=\"bad\"}");
            assertThat(skipped.error()).isEqualTo("java.lang.IllegalStateException: a bug");
        });
    }

    @Test
    void skipsWholeMultiGroupPushAndKeepsSequenceNumbers() throws Exception {
        Batch entry = entry(1, new Command.PushGroups(List.of(push("good"), push("bad"))));
        SkippingExecutor executor = executorFailingWith(SkippingExecutorTest::throwSimulatedBug);

        StateView view = executor.apply(StateView.EMPTY, List.of(entry));

        assertThat(view.hasJob("good")).isFalse();
        assertThat(view.position().sequence())
                .isEqualTo(CommandExecutor.apply(StateView.EMPTY, entry)
                        .next()
                        .position()
                        .sequence());
        assertThat(executor.collectFaults(view, Instant.EPOCH).skipped())
                .flatExtracting(SkippedCommand::groups)
                .containsExactly("{job=\"good\"}", "{job=\"bad\"}");
    }

    @Test
    void skipsCommandOnStackOverflowButNotOnOutOfMemory() throws Exception {
        List<Batch> log = List.of(entry(1, push("bad"), push("good")));
        SkippingExecutor overflowing = executorFailingWith(() -> {
            throw new StackOverflowError();
        });
        SkippingExecutor tooSmall = executorFailingWith(() -> {
            throw new OutOfMemoryError();
        });

        assertThat(overflowing.apply(StateView.EMPTY, log).hasJob("good")).isTrue();
        assertThatThrownBy(() -> tooSmall.apply(StateView.EMPTY, log)).isInstanceOf(OutOfMemoryError.class);
    }

    /** The report of a recovery must not fail on the command that it describes. */
    @Test
    void namesSkippedCommandsAfterTheirFieldsInTheLog() {
        Set<String> kinds = new TreeSet<>();
        for (int seed = 0; seed < 20; seed++) {
            for (Batch batch : new RandomLog(seed, 30).generateWithRestores(20)) {
                batch.commands()
                        .forEach(command -> kinds.add(SkippedCommand.of(batch, command, new IllegalStateException())
                                .kind()));
            }
        }

        assertThat(kinds)
                .contains("push", "delete", "restore")
                .allMatch(
                        kind -> dev.quorumgate.proto.log.Command.getDescriptor().findFieldByName(kind) != null);
    }

    @Test
    void propagatesDiskFailureInsteadOfSkipping() {
        SkippingExecutor executor = new SkippingExecutor(CommandExecutor::apply, view -> {
            throw new IOException("no space");
        });

        assertThatThrownBy(() -> executor.apply(StateView.EMPTY, List.of(entry(1, push("good")))))
                .hasMessage("no space");
    }

    @Test
    void keepsCommandsIfEntryTimestampCausesFailure() throws Exception {
        SkippingExecutor executor =
                executorFailingIf(view -> view.position().timeNanos() >= 2, SkippingExecutorTest::throwSimulatedBug);

        StateView view = executor.apply(StateView.EMPTY, List.of(entry(1, push("a")), entry(2, push("b"))));

        assertThat(view.byKey().size()).isEqualTo(2);
        ApplyFaults faults = executor.collectFaults(view, Instant.EPOCH.plusNanos(3));
        assertThat(faults.skipped()).extracting(SkippedCommand::kind).containsExactly(SkippedCommand.ENTRY_TIME);
        assertThat(faults.remainingError()).isPresent();
    }

    @Test
    void failsIfEntryCannotBeAppliedEvenWithoutCommands() {
        assertThatThrownBy(() -> executorFailingIf(view -> true, SkippingExecutorTest::throwSimulatedBug)
                        .apply(StateView.EMPTY, List.of(entry(1, push("a")))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("log entry 1 cannot be applied, even without its commands");
    }

    private static SkippingExecutor executorFailingWith(Runnable fault) {
        return executorFailingIf(view -> view.byKey().get(BAD) != null, fault);
    }

    private static SkippingExecutor executorFailingIf(Predicate<StateView> isBad, Runnable fault) {
        return new SkippingExecutor(
                (view, entry) -> {
                    StateTransition transition = CommandExecutor.apply(view, entry);
                    if (isBad.test(transition.next())) {
                        fault.run();
                    }
                    return transition;
                },
                view -> {});
    }

    private static Batch entry(long index, Command... commands) {
        return new Batch(index, index, List.of(commands));
    }

    private static Command.Push push(String job) {
        return (Command.Push) TestRules.put(GroupingKey.ofJob(job), "# TYPE runs_total counter\nruns_total 1\n");
    }

    private static void throwSimulatedBug() {
        throw new IllegalStateException("a bug");
    }
}
