package dev.quorumgate.state.select;

import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.select.LabelMatcher.Operator.MATCHES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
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
            SelectorIndex lazy = SelectorIndex.forCandidates(selectors);
            SelectorIndex eager = SelectorIndex.forAllMatches(selectors);
            for (int i = 0; i < 100; i++) {
                GroupingKey key = key(
                        pick(random, VALUES.subList(1, VALUES.size())),
                        "a",
                        pick(random, VALUES),
                        pick(random, List.of("b", "c", "d", "e")),
                        pick(random, VALUES));
                BitSet expected = new BitSet();
                IntStream.range(0, selectors.size())
                        .filter(position -> Selectors.matches(selectors.get(position), key))
                        .forEach(expected::set);

                assertThat(List.of(lazy.findMatches(key), eager.findMatches(key)))
                        .as("seed %d, %s", seed, key)
                        .containsOnly(expected);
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
        // More values than the index caches.
        for (int i = 0; i < 3000; i++) {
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

    /** The state machine's matcher counts work for each rule, and replaying a log must count the same. */
    @Test
    void otherMatchersMeetAllEarlierRules() {
        Rules rules = TestRules.set("rules:\n" + "- {match: 'job=~\"a.*\"', grace: 1h}\n".repeat(20))
                .rules();
        List<GroupSelector> met = new ArrayList<>();

        rules.findSetting(key("b"), Rule::grace, (selector, key) -> met.add(selector) && selector.matches(key));

        assertThat(met).hasSize(20).containsOnly(Selectors.of(List.of(Selectors.matcher("job", MATCHES, "a.*"))));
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
