package dev.quorumgate.state.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the detection of hosts that keep overwriting the same group. In the test data, each letter is one push by the
 * host of that name.
 */
class RecentPushersTest {
    static Stream<Arguments> pushSequences() {
        return Stream.of(
                arguments("", ""),
                arguments("AAAA", ""),
                arguments("AAAB", ""),
                arguments("AAABBBB", ""),
                arguments("ABA", ""),
                arguments("AAABBBBA", ""),
                arguments("ABCDEF", ""),
                arguments("ABCABCABC", ""),
                arguments("ABAB", "A"),
                arguments("ABABA", "B"),
                arguments("AABBAAB", "A"),
                arguments("ABABB", "A"),
                arguments("ABABBB", ""),
                arguments("ABABC", ""),
                arguments("ABABABABBBBBB", ""));
    }

    @ParameterizedTest(name = "pushes by {0}")
    @MethodSource("pushSequences")
    void detectsHostsThatReplaceEachOthersGroup(String pushes, String otherHost) {
        RecentPushers sources = RecentPushers.NONE;
        for (int i = 0; i < pushes.length(); i++) {
            sources = sources.with(pushes.charAt(i) + ":" + i);
        }

        assertThat(sources.competingHost().orElse("")).isEqualTo(otherHost);
    }

    @Test
    void stripsPortAndTruncatesLongHostNames() {
        assertThat(RecentPushers.NONE.with("[::1]:9").lastHost()).isEqualTo("[::1]");
        assertThat(RecentPushers.NONE.with("x".repeat(1000) + ":1").lastHost()).hasSize(100);
        RecentPushers pushers = RecentPushers.NONE.with("a:1");
        assertThat(pushers.with("a:2")).isSameAs(pushers);
        assertThat(pushers.with("")).isSameAs(pushers);
    }
}
