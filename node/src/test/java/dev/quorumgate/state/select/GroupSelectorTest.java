package dev.quorumgate.state.select;

import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.select.LabelMatcher.Operator.EQUAL;
import static dev.quorumgate.state.select.LabelMatcher.Operator.MATCHES;
import static dev.quorumgate.state.select.LabelMatcher.Operator.NOT_EQUAL;
import static dev.quorumgate.state.select.LabelMatcher.Operator.NOT_MATCHES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.LabelMatcher.Operator;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that label matchers follow PromQL semantics, and that invalid or expensive patterns are rejected. */
class GroupSelectorTest {
    static Stream<Arguments> matchers() {
        return Stream.of(
                arguments("job", EQUAL, "a", true),
                arguments("job", EQUAL, "b", false),
                arguments("job", NOT_EQUAL, "b", true),
                arguments("zone", EQUAL, "eu-1", true),
                arguments("absent", EQUAL, "", true),
                arguments("absent", NOT_EQUAL, "", false),
                arguments("empty", EQUAL, "", true),
                arguments("zone", EQUAL, "", false),
                arguments("zone", MATCHES, "eu", false),
                arguments("zone", MATCHES, "eu.*", true),
                arguments("zone", MATCHES, "eu-1|us", true),
                arguments("zone", MATCHES, "eu|eu-1", true),
                arguments("zone", MATCHES, "^eu-1$", true),
                arguments("zone", NOT_MATCHES, "eu", true),
                arguments("zone", NOT_MATCHES, "(?i)EU-\\d", false),
                arguments("absent", MATCHES, "", true),
                arguments("absent", MATCHES, ".*", true),
                arguments("absent", MATCHES, ".+", false),
                arguments("absent", NOT_MATCHES, ".+", true),
                arguments("lines", MATCHES, "1.2", true),
                arguments("emoji", MATCHES, ".", true),
                arguments("emoji", MATCHES, "\\pL", false));
    }

    @ParameterizedTest(name = "{0} {1} {2}: {3}")
    @MethodSource("matchers")
    void matchesAsPromqlDoes(String name, Operator operator, String value, boolean expected) {
        GroupSelector selector = Selectors.of(List.of(Selectors.matcher(name, operator, value)));

        assertThat(selects(selector, key("a", "zone", "eu-1", "empty", "", "lines", "1\n2", "emoji", "\ud83d\ude00")))
                .isEqualTo(expected);
    }

    @Test
    void selectsGroupOnlyIfAllMatchersMatch() {
        GroupSelector selector =
                Selectors.of(List.of(Selectors.matcher("job", EQUAL, "a"), Selectors.matcher("zone", NOT_EQUAL, "")));

        assertThat(selects(selector, key("a", "zone", "1"))).isTrue();
        assertThat(selects(selector, key("b", "zone", "1"))).isFalse();
        assertThat(selects(selector, key("a"))).isFalse();
        assertThat(selects(GroupSelector.ALL, key("a"))).isTrue();
        assertThat(selector).hasToString("{job=\"a\",zone!=\"\"}");
    }

    @Test
    void rejectsInvalidRegexWithExplanation() {
        assertThatThrownBy(() -> LabelMatcher.of("zone", MATCHES, "eu("))
                .isInstanceOf(InvalidSelectorException.class)
                .hasMessage(
                        "the pattern \"eu(\" for label 'zone' is not a valid RE2 regular expression: missing closing )");
        assertThatThrownBy(() -> LabelMatcher.of("zone", MATCHES, "(?=lookahead)"))
                .isInstanceOf(InvalidSelectorException.class);
        assertThat(Selectors.matcher("zone", EQUAL, "eu(")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "(a{0,1000}){1000,}",
                "((((((a{30}){30}){30}){30}){30}){30})",
                "[a-z]{1000}{1}",
                "(a*){0,1000}",
                "(?:a*b*){0,400}"
            })
    void rejectsPatternsWithExcessiveRepetition(String pattern) {
        assertThatThrownBy(() -> LabelMatcher.of("zone", MATCHES, pattern))
                .isInstanceOf(InvalidSelectorException.class);
    }

    /**
     * Restricts case folding to ASCII, because Java versions disagree on the case of some characters, and RE2J loops
     * forever on U+1C80.
     */
    @ParameterizedTest
    @ValueSource(strings = {"(?i)\u1c80", "(?s-i:a)\u2c2fX", "(?i)\\x{1c80}", "(?im)\\pL", "(?i)[\\600-\\700]"})
    void rejectsCaseInsensitiveNonAsciiPatterns(String pattern) {
        assertThatThrownBy(() -> LabelMatcher.of("zone", MATCHES, pattern))
                .isInstanceOf(InvalidSelectorException.class)
                .hasMessageContaining("ignores case and is not ASCII");
    }

    @Test
    void rejectsOversizedPatternsAndTooManyMatchers() {
        assertThatThrownBy(() -> LabelMatcher.of("zone", MATCHES, "a".repeat(501)))
                .hasMessageContaining("has 501 characters; at most 500 are possible");
        assertThatThrownBy(() -> GroupSelector.of(Collections.nCopies(21, Selectors.matcher("a", EQUAL, "b"))))
                .hasMessage("21 label matchers; at most 20 are possible");
        assertThatThrownBy(() -> GroupSelector.of(Collections.nCopies(3, Selectors.matcher("a", MATCHES, "x{400}"))))
                .hasMessageContaining("all together they are too large");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                "(25[0-5]|2[0-4][0-9]|[01]?[0-9]{1,2})(\\.[0-9]{1,3}){3}",
                "prod-.*|staging-[a-z]{2,10}"
            })
    void acceptsCommonRegexPatterns(String pattern) throws InvalidSelectorException {
        assertThat(LabelMatcher.of("zone", MATCHES, pattern).value()).isEqualTo(pattern);
    }

    @Test
    void matchesLongValuesWithoutStackOverflow() throws Exception {
        List<String> deepPatterns =
                List.of("(".repeat(166) + "a" + ")?".repeat(166), "(a?){0,180}", "(|a|b){100}", "(?:a*b*){0,150}");
        for (String pattern : deepPatterns) {
            LabelMatcher matcher = LabelMatcher.of("job", MATCHES, pattern);
            boolean[] done = {false};
            Thread smallStackThread = new Thread(
                    null,
                    () -> {
                        matcher.matches("a".repeat(300));
                        done[0] = true;
                    },
                    "small",
                    512 << 10);
            smallStackThread.start();
            smallStackThread.join();

            assertThat(done[0]).as(pattern).isTrue();
        }
    }

    private static boolean selects(GroupSelector selector, GroupingKey key) {
        try {
            return new Selection(selector, Selection.STEPS_MAX).isSelected(key);
        } catch (SelectorTooExpensiveException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Guards against deleting the wrong groups, because the Raft log would store a different character in place of a
     * lone surrogate.
     */
    @Test
    void rejectsLoneSurrogates() {
        assertThatThrownBy(() -> LabelMatcher.of("job", LabelMatcher.Operator.EQUAL, "\uD800"))
                .isInstanceOf(InvalidSelectorException.class);
        assertThatThrownBy(() -> new Command.RecordFailure(
                        TestPushes.key("a"), Reason.of("\uDC00"), StoreLimits.UNLIMITED, "10.1.2.3:4567"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
