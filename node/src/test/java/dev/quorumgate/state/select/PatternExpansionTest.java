package dev.quorumgate.state.select;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatternExpansionTest {
    private static final String WORKER = "worker-H{8}-H{4}-H{4}-H{4}-H{12}";

    @ParameterizedTest
    @ValueSource(strings = {"[0-9a-fA-F]", "([0-9a-f]|[A-F])", "(?:[[:xdigit:]]|x|y)"})
    void allowsConsecutiveRepetitions(String hexDigit) throws InvalidSelectorException {
        String pattern = WORKER.replace("H", hexDigit);

        assertThat(LabelMatcher.of("a", LabelMatcher.Operator.MATCHES, pattern)
                        .matches("worker-3F2504E0-4f89-11D3-9a0c-0305E82C3301"))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[)(]",
                "[])(]",
                "[^])(]",
                "[\\])(]",
                "[[:alpha:])(]",
                "[a-z-[:alpha:])(]",
                "\\)\\(",
                "\\Q)(\\E"
            })
    void rejectsNestedRepetitionsDespiteLiteralParentheses(String literal) {
        assertThat(PatternExpansion.isWithinLimit("((a{1000}X){1000}X){1000}".replace("X", literal)))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"(?i)", "\\Q\\E", "?"})
    void rejectsNestedRepetitionsThatAreApartFromTheirGroup(String gap) {
        assertThat(PatternExpansion.isWithinLimit("((a{1000})X{1000})X{1000}".replace("X", gap)))
                .isFalse();
    }
}
