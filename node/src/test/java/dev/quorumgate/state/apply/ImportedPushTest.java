package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Goal: a group that comes from another gateway keeps its times, and takes nothing from one that was pushed here since. */
class ImportedPushTest {
    private static final GroupingKey KEY = TestPushes.key("a");
    private static final long NOW = 1_000_000;

    private Groups groups = Groups.EMPTY;

    @Test
    void keepsTheTimesOfPushes() {
        assertThat(apply(NOW, imported(5, 3))).isEqualTo(Outcome.ACCEPTED);

        Group group = group();
        assertThat(group.pushTimeNanos()).isEqualTo(5);
        assertThat(group.failure().timeNanos()).isEqualTo(3);
        assertThat(groups.position().timeNanos()).isEqualTo(NOW);
    }

    @Test
    void keepsAGroupThatWasPushedLater() {
        apply(10, TestPushes.put(KEY, TestPushes.family("here", MetricType.GAUGE, TestPushes.metric(1))));

        Outcome outcome = apply(NOW, imported(9, 0));

        assertThat(outcome).isEqualTo(new Outcome.Accepted(0, Optional.of(new Hint.PushedSince())));
        assertThat(group().familyNames()).containsExactly("here");
        assertThat(apply(NOW, imported(10, 0))).isEqualTo(Outcome.ACCEPTED);
        assertThat(group().familyNames()).containsExactly("there");
    }

    @Test
    void treatsAFutureTimeAsNow() {
        apply(NOW, imported(NOW + 1, NOW + 1));

        assertThat(group().pushTimeNanos()).isEqualTo(NOW);
        assertThat(group().failure().timeNanos()).isEqualTo(NOW);
    }

    private Group group() {
        return Objects.requireNonNull(groups.byKey().get(KEY));
    }

    private Outcome apply(long nanos, Command command) {
        Transition step =
                CommandExecutor.apply(groups, new Batch(groups.position().appliedIndex() + 1, nanos, List.of(command)));
        groups = step.next();
        return step.outcomes().get(0);
    }

    private static Command imported(long pushedAtNanos, long failedAtNanos) {
        Command command = TestPushes.put(KEY, TestPushes.family("there", MetricType.GAUGE, TestPushes.metric(1)));
        return ((Command.Push) command).importedWith(new Command.Times(pushedAtNanos, failedAtNanos));
    }
}
