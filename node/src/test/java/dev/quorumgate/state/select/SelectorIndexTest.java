package dev.quorumgate.state.select;

import static dev.quorumgate.state.apply.TestPushes.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the index finds the same selectors as testing each one, and spares a group the others. */
class SelectorIndexTest {
    private static final List<String> NAMES = List.of("job", "job", "a", "b", "c", "d", "e");
    private static final List<String> VALUES = List.of("", "x", "y", "x1", "x2", "x".repeat(300));
    private static final List<String> PATTERNS = List.of("", "x", "x1", "x.*", ".+", "x\\d", "[xy]", "y|x2", "(?i)X");

    @Test
    void findsSameSelectorsAsLinearSearch() {
        for (int seed = 0; seed < Integer.getInteger("seeds", 30); seed++) {
            Random random = new Random(seed);
            List<GroupSelector> selectors = Stream.generate(() -> randomSelector(random))
                    .limit(random.nextInt(200))
                    .toList();
            SelectorIndex index = new SelectorIndex(selectors);
            for (int i = 0; i < 100; i++) {
                GroupingKey key = key(
                        pick(random, VALUES.subList(1, VALUES.size())),
                        "a",
                        pick(random, VALUES),
                        pick(random, List.of("b", "c", "d", "e")),
                        pick(random, VALUES));
                int[] expected = IntStream.range(0, selectors.size())
                        .filter(position -> Selectors.matches(selectors.get(position), key))
                        .toArray();

                assertThat(index.findMatches(key)).as("seed %d, %s", seed, key).isEqualTo(expected);
                assertThat(index.boundCost(any -> 1)).isGreaterThanOrEqualTo(index.findCandidates(key.labels()).length);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "instance"})
    void groupMeetsOnlyRulesThatCanMatchIt(String label) {
        Rules rules = TestRules.set(IntStream.range(0, 200)
                        .mapToObj(i -> "- {match: '" + label + "=~\"t" + i + "-[0-9]+\"', grace: 1h}\n")
                        .collect(Collectors.joining("", "rules:\n", "")))
                .rules();
        for (int i = 0; i < 200; i++) {
            String value = "t" + i % 200 + "-" + i;
            List<Rule> met = new ArrayList<>();

            int position = rules.findRuleIndex(key(value, "instance", value), rule -> {
                met.add(rule);
                return rule.grace();
            });

            assertThat(position).isEqualTo(i % 200);
            assertThat(met).hasSize(1);
        }
    }

    @Test
    void filesSelectorUnderItsRarestMatcher() {
        Rules rules = TestRules.set(IntStream.range(0, 200)
                        .mapToObj(i -> "- {match: '{job=\"backup\", host=~\"h" + i + "|k" + i + "\"}', grace: 1h}\n")
                        .collect(Collectors.joining("", "rules:\n", "")))
                .rules();

        assertThat(rules.index().findCandidates(key("backup", "host", "k7").labels()))
                .containsExactly(7);
    }

    /** Replaying a log must count the same work as the version that wrote it. */
    @Test
    void entriesOfFormat12MeetAllRules() {
        SelectorIndex index = TestRules.set("rules:\n" + "- {match: 'job=~\"a.*\"', grace: 1h}\n".repeat(20))
                .rules()
                .index();

        assertThat(matcherOf(LogFormat.CORRECTED_COUNTS).findCandidates(index, key("b")))
                .hasSize(20);
        assertThat(matcherOf(LogFormat.LASTING_RUNS).findCandidates(index, key("b")))
                .isEmpty();
    }

    private static SelectorMatcher matcherOf(int format) {
        return new GroupsDelta(
                        StateView.EMPTY,
                        EntryFormat.of(StateView.EMPTY, new Batch(1, 0, List.of(), format, OptionalLong.empty())))
                .matcher();
    }

    private static GroupSelector randomSelector(Random random) {
        return Selectors.of(Stream.generate(() -> Selectors.matcher(
                        pick(random, NAMES),
                        pick(random, List.of(LabelMatcher.Operator.values())),
                        pick(random, PATTERNS)))
                .limit(random.nextInt(4))
                .toList());
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
