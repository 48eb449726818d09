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
    void throwsWhenCumulativeRegexCostExceedsLimit() throws SelectorTooExpensiveException {
        LabelMatcher pattern = Selectors.matcher("job", MATCHES, "a.*");
        long matchCost = pattern.programSize() * 4L;
        Selection selection = new Selection(Selectors.of(List.of(pattern)), 2 * matchCost);

        assertThat(selection.isSelected(key("abc"))).isTrue();
        assertThat(selection.isSelected(key("bcd"))).isFalse();
        assertThat(selection.isSelected(key("abc", "x", "any")))
                .as("remembered")
                .isTrue();
        assertThatThrownBy(() -> selection.isSelected(key("cde")))
                .isInstanceOf(SelectorTooExpensiveException.class)
                .hasMessageStartingWith("the patterns take too long to match: " + 3 * matchCost
                        + " steps for the first 4 groups, at most " + 2 * matchCost + " are possible");
    }

    @Test
    void evaluatesEqualityMatchersBeforeRegexes() throws SelectorTooExpensiveException {
        GroupSelector selector = Selectors.of(List.of(SLOW, Selectors.matcher("zone", EQUAL, "eu")));

        assertThat(new Selection(selector, 0).isSelected(key("aaa", "zone", "us")))
                .isFalse();
        assertThat(selector.toString()).startsWith("{job=~");
    }

    @Test
    void matchResultCacheIsBounded() throws SelectorTooExpensiveException {
        LabelMatcher pattern = Selectors.matcher("job", MATCHES, "x");
        List<GroupingKey> keys = new ArrayList<>();
        IntStream.range(1_000_000, 1_000_000 + Selection.CACHE_SIZE_MAX + 1)
                .forEach(i -> keys.add(key(Integer.toString(i))));
        long matchCost = pattern.programSize() * 8L;
        Selection selection = new Selection(Selectors.of(List.of(pattern)), matchCost * (keys.size() + 1));

        for (GroupingKey key : keys) {
            selection.isSelected(key);
        }

        assertThat(selection.isSelected(keys.get(0))).isFalse();
        assertThat(selection.isSelected(keys.get(keys.size() - 1))).isFalse();
        assertThatThrownBy(() -> selection.isSelected(keys.get(keys.size() - 1)))
                .as("each time it is asked about the one value too many")
                .isInstanceOf(SelectorTooExpensiveException.class);
    }

    @Test
    void rejectsExpensiveRegexOnVeryLongValue() {
        Selection selection = new Selection(Selectors.of(List.of(SLOW)), Selection.STEPS_MAX);

        assertThatThrownBy(() -> selection.isSelected(key("a".repeat(6_000_000))))
                .isInstanceOf(SelectorTooExpensiveException.class);
    }

    @Test
    void deletesNothingWhenMatchingExceedsCostLimit() {
        StateView view = CommandExecutor.apply(StateView.EMPTY, new Batch(1, 1, List.of(TestPushes.put(key("az")))))
                .next();
        GroupSelector selector = Selectors.of(List.of(SLOW));
        long requiredSteps = SLOW.programSize() * 3L;

        StateTransition refused = CommandExecutor.apply(
                view,
                new Batch(
                        2,
                        2,
                        List.of(new Command.DeleteMatching(
                                selector, OptionalLong.empty(), requiredSteps - 1, OptionalLong.empty()))));
        StateTransition accepted = CommandExecutor.apply(
                view,
                new Batch(
                        2,
                        2,
                        List.of(new Command.DeleteMatching(
                                selector, OptionalLong.empty(), requiredSteps, OptionalLong.empty()))));

        assertThat(refused.outcomes()).singleElement().satisfies(outcome -> {
            Outcome.Rejected rejected = (Outcome.Rejected) outcome;
            assertThat(rejected.cause()).isEqualTo(Outcome.Cause.LIMIT);
            assertThat(rejected.reason().text()).startsWith("the patterns take too long to match: ");
        });
        assertThat(refused.next().byKey().size()).isEqualTo(1);
        assertThat(accepted.next().byKey().size()).isZero();
    }
}
