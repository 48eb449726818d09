package dev.quorumgate.state.select;

import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.select.LabelMatcher.Operator.EQUAL;
import static dev.quorumgate.state.select.LabelMatcher.Operator.MATCHES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how the cost of matching a selector against groups is counted and limited. */
class SelectionTest {
    /** A worst-case regex matcher, which evaluates all of its instructions for every input character. */
    private static final LabelMatcher SLOW = Selectors.matcher("job", MATCHES, "(?:a?){480}z");

    @Test
    void limitsTheCostOfPatterns() throws SelectorTooExpensiveException {
        LabelMatcher pattern = Selectors.matcher("job", MATCHES, "a.*");
        long one = pattern.programSize() * 4L;
        Selection selection = new Selection(Selectors.of(List.of(pattern)), 2 * one);

        assertThat(selection.chooses(key("abc"))).isTrue();
        assertThat(selection.chooses(key("bcd"))).isFalse();
        assertThat(selection.chooses(key("abc", "x", "any"))).as("remembered").isTrue();
        assertThatThrownBy(() -> selection.chooses(key("cde")))
                .isInstanceOf(SelectorTooExpensiveException.class)
                .hasMessageStartingWith("the patterns take too long to match: " + 3 * one
                        + " steps for the first 4 groups, at most " + 2 * one + " are possible");
    }

    @Test
    void evaluatesPatternsLast() throws SelectorTooExpensiveException {
        GroupSelector selector = Selectors.of(List.of(SLOW, Selectors.matcher("zone", EQUAL, "eu")));

        assertThat(new Selection(selector, 0).chooses(key("aaa", "zone", "us"))).isFalse();
        assertThat(selector.toString()).startsWith("{job=~");
    }

    @Test
    void cachesALimitedNumberOfValues() throws SelectorTooExpensiveException {
        LabelMatcher pattern = Selectors.matcher("job", MATCHES, "x");
        List<GroupingKey> keys = new ArrayList<>();
        IntStream.range(1_000_000, 1_000_000 + Selection.REMEMBERED_MAX + 1)
                .forEach(i -> keys.add(key(Integer.toString(i))));
        long one = pattern.programSize() * 8L;
        Selection selection = new Selection(Selectors.of(List.of(pattern)), one * (keys.size() + 1));

        for (GroupingKey key : keys) {
            selection.chooses(key);
        }

        assertThat(selection.chooses(keys.get(0))).isFalse();
        assertThat(selection.chooses(keys.get(keys.size() - 1))).isFalse();
        assertThatThrownBy(() -> selection.chooses(keys.get(keys.size() - 1)))
                .as("each time it is asked about the one value too many")
                .isInstanceOf(SelectorTooExpensiveException.class);
    }

    @Test
    void refusesAPatternThatIsTooExpensive() {
        Selection selection = new Selection(Selectors.of(List.of(SLOW)), Selection.STEPS_MAX);

        assertThatThrownBy(() -> selection.chooses(key("a".repeat(6_000_000))))
                .isInstanceOf(SelectorTooExpensiveException.class);
    }

    @Test
    void deletesNothingWhenTheMatchersExceedTheirLimit() {
        StateView groups = CommandExecutor.apply(StateView.EMPTY, new Batch(1, 1, List.of(TestPushes.put(key("az")))))
                .next();
        GroupSelector selector = Selectors.of(List.of(SLOW));
        long needed = SLOW.programSize() * 3L;

        StateTransition refused = CommandExecutor.apply(
                groups,
                new Batch(
                        2,
                        2,
                        List.of(new Command.DeleteMatching(
                                selector, OptionalLong.empty(), needed - 1, OptionalLong.empty()))));
        StateTransition done = CommandExecutor.apply(
                groups,
                new Batch(
                        2,
                        2,
                        List.of(new Command.DeleteMatching(
                                selector, OptionalLong.empty(), needed, OptionalLong.empty()))));

        assertThat(refused.outcomes()).singleElement().satisfies(outcome -> {
            Outcome.Rejected rejected = (Outcome.Rejected) outcome;
            assertThat(rejected.cause()).isEqualTo(Outcome.Cause.LIMIT);
            assertThat(rejected.reason()).startsWith("the patterns take too long to match: ");
        });
        assertThat(refused.next().byKey().size()).isEqualTo(1);
        assertThat(done.next().byKey().size()).isZero();
    }
}
