package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.text.TextScanner;
import dev.quorumgate.metrics.parse.text.TextStrings;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/**
 * Parses a push in OpenMetrics 1.0 text. Takes time and memory in proportion to the body, whatever it contains.
 *
 * <p>Source: OpenMetrics 1.0; {@code docs/internals/formats.md} lists the exceptions, and how families are stored.
 */
public final class OpenMetricsParser {
    private static final byte[] EOF = "# EOF".getBytes(StandardCharsets.US_ASCII);

    private OpenMetricsParser() {}

    /** Whether the last line of a body is {@code # EOF}, as OpenMetrics requires. */
    public static boolean isTerminated(byte[] body, int length) {
        return terminator(body, length).isPresent();
    }

    /**
     * The metric families of a body.
     *
     * @param length how many bytes of the array are the body
     * @return in the order in which they appear, names unique; those without samples are left out
     * @throws MalformedPushException at the first mistake, with its line
     */
    public static List<PushedFamily> parse(byte[] body, int length, NameRules rules, ParserMemory memory)
            throws MalformedPushException {
        OptionalInt terminator = terminator(body, length);
        TextScanner scanner = new TextScanner(body, terminator.orElse(length), memory);
        TextStrings strings = new TextStrings(scanner, rules);
        OpenMetricsFamilies families = new OpenMetricsFamilies(scanner);
        OpenMetricsDescriptor descriptor = new OpenMetricsDescriptor(scanner, strings, families);
        OpenMetricsSample sample = new OpenMetricsSample(scanner, strings, families);
        while (scanner.nextLine()) {
            if (scanner.peek() == '#') {
                descriptor.read();
            } else if (!scanner.atLineEnd()) {
                sample.read();
            }
        }
        if (terminator.isEmpty()) {
            throw scanner.error("the last line is not \"# EOF\"");
        }
        return families.close();
    }

    /** Where the terminator {@code # EOF} begins, if it is the last line that is not empty. */
    private static OptionalInt terminator(byte[] body, int length) {
        int end = length;
        while (end > 0 && (body[end - 1] == '\n' || TextScanner.isPadding(body[end - 1]))) {
            end--;
        }
        int start = end - EOF.length;
        boolean terminated = start >= 0
                && (start == 0 || body[start - 1] == '\n')
                && Arrays.equals(body, start, end, EOF, 0, EOF.length);
        return terminated ? OptionalInt.of(start) : OptionalInt.empty();
    }
}
