package dev.quorumgate.metrics.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.parse.PushBody;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * Goal: the memory reserved for parsing a large body depends on its lines and labels, and never exceeds the worst-case
 * estimate.
 */
class ParserMemoryTest {
    private static final int BYTES = 2 << 20;

    private static double memoryPerBodyByte(IntFunction<String> line) throws MalformedPushException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; text.length() < BYTES; i++) {
            text.append(line.apply(i));
        }
        long[] charged = {text.length()};
        PushBody.of(text.toString().getBytes(StandardCharsets.UTF_8))
                .parse("", NameRules.LEGACY, bytes -> charged[0] += bytes);
        return (double) charged[0] / text.length();
    }

    @Test
    void repeatedLongLabelsNeedLittleMemory() throws MalformedPushException {
        assertThat(memoryPerBodyByte(
                        i -> "m" + i / 100 + "{task=\"" + "x".repeat(400) + "\",i=\"" + i % 100 + "\"} 1\n"))
                .isBetween(3.0, 5.0);
    }

    @Test
    void uniqueLongLabelsNeedMoreMemory() throws MalformedPushException {
        assertThat(memoryPerBodyByte(i -> "m{task=\"" + "x".repeat(400) + i + "\"} 1\n"))
                .isBetween(6.0, 8.0);
    }

    @Test
    void shortSamplesNeedWorstCaseMemory() throws MalformedPushException {
        assertThat(memoryPerBodyByte(i -> "m" + i + " 1\n")).isEqualTo(ParserMemory.WORST_BYTES_PER_BYTE);
    }
}
