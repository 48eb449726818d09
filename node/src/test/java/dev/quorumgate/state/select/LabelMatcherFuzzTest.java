package dev.quorumgate.state.select;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;

/**
 * Tests that no regex can crash or stall a node: each pattern is either rejected or matched quickly.
 *
 * <p>Runs like {@code BodiesFuzzTest}. The fuzzer reports inputs that take longer than {@code -timeout} seconds or use
 * too much memory.
 */
class LabelMatcherFuzzTest {
    private static final int VALUE_LENGTH_MAX = 1000;

    @FuzzTest(maxDuration = "5m")
    void pattern(FuzzedDataProvider data) {
        String value = data.consumeString(VALUE_LENGTH_MAX);
        try {
            LabelMatcher.of("x", LabelMatcher.Operator.MATCHES, data.consumeRemainingAsString())
                    .matches(value);
        } catch (InvalidSelectorException e) {
            // Rejecting the pattern is a valid result.
        }
    }
}
