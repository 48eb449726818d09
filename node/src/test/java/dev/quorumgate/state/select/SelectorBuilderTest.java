package dev.quorumgate.state.select;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: each way to write a selector rejects an oversized one before it takes much memory. */
class SelectorBuilderTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long ALLOCATED_BYTES_MAX = 2 << 20;

    static Stream<Arguments> oversizedSelectors() {
        return Stream.of(
                arguments("x{990}", 600, "600 label matchers; at most 20"),
                arguments("x{990}", 20, "all together they are too large"),
                arguments("(?:a{0,1000}){490}", 1, "too large when its repetitions are written out"),
                arguments("\\Qa\\E(?:a{0,1000}){400}", 1, "too large when its repetitions are written out"),
                arguments("(a{0,1000})\\Q\\E{400}", 1, "too large when its repetitions are written out"),
                arguments("\\pL".repeat(160), 6, "960 Unicode classes"));
    }

    @ParameterizedTest(name = "{index}: {2}")
    @MethodSource("oversizedSelectors")
    void rejectsBeforeCompiling(String pattern, int count, String message) {
        List<String> matchers = Collections.nCopies(count, "a=~`" + pattern + "`");
        String joined = String.join(",", matchers);

        assertRejectedCheaply(() -> SelectorParser.parseGroupSelector(matchers), message);
        assertRejectedCheaply(() -> SelectorParser.parseGroupSelector(List.of(joined)), message);
        assertRejectedCheaply(() -> SelectorParser.parseSeriesSelector(joined), message);
        assertRejectedCheaply(() -> SelectorParser.parseSearch(joined), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x{990}",
                "(?:a|b|c|d|e|f|g|h|i|j|k|l|m|n|o|p|q|r|s|t|u|v|w|x|y|z){900}",
                "\\Qweb.eu\\E-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                "\\d{4}-[:a-z]{1,40}-\\w{1,63}",
                "\\p{Lu}\\pL{1,200}"
            })
    void acceptsHarmlessPatterns(String pattern) throws InvalidParameterException {
        assertThat(SelectorParser.parseGroupSelector(List.of("a=~`" + pattern + "`"))
                        .matchers())
                .hasSize(1);
    }

    @Test
    void storedPatternsKeepTheLimitsOfTheLogFormat() throws InvalidSelectorException {
        for (String pattern : List.of("\\pL".repeat(60), "(?:(?:a{1000}){100}){0}b")) {
            assertThatThrownBy(() -> SelectorParser.parseGroupSelector(List.of("a=~`" + pattern + "`")))
                    .isInstanceOf(InvalidParameterException.class);
            assertThat(LabelMatcher.of("a", LabelMatcher.Operator.MATCHES, pattern)
                            .value())
                    .isEqualTo(pattern);
        }
    }

    private static void assertRejectedCheaply(ThrowingCallable parse, String message) {
        assertThatThrownBy(parse).hasMessageContaining(message); // also loads the classes
        long before = THREADS.getCurrentThreadAllocatedBytes();
        assertThatThrownBy(parse).isInstanceOf(InvalidParameterException.class);

        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(ALLOCATED_BYTES_MAX);
    }
}
