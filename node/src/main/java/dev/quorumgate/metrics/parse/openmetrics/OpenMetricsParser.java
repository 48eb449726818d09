package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.text.TextElementReader;
import dev.quorumgate.metrics.parse.text.TextScanner;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/** Parses a push in the OpenMetrics 1.0 text format. Time and memory are linear in the body size for any input. */
public final class OpenMetricsParser {
    private static final byte[] EOF = "# EOF".getBytes(StandardCharsets.US_ASCII);

    private OpenMetricsParser() {}

    /** Returns whether the body's last line is {@code # EOF}, as OpenMetrics requires. */
    public static boolean endsWithEofMarker(byte[] body, int length) {
        return findEofMarker(body, length).isPresent();
    }

    /**
     * Parses an OpenMetrics body.
     *
     * @param length the number of valid bytes in {@code body}
     * @return the families that have samples, in input order and with unique names
     * @throws MalformedPushException at the first error, with its line number
     */
    public static List<PushedFamily> parse(byte[] body, int length, NameRules rules, ParserMemory memory)
            throws MalformedPushException {
        OptionalInt eofOffset = findEofMarker(body, length);
        TextScanner scanner = new TextScanner(body, eofOffset.orElse(length), memory);
        TextElementReader elements = new TextElementReader(scanner, rules);
        OpenMetricsFamilies families = new OpenMetricsFamilies(scanner);
        MetadataLineReader metadataReader = new MetadataLineReader(scanner, elements, families);
        SampleLineReader sampleReader = new SampleLineReader(scanner, elements, families);
        while (scanner.nextLine()) {
            if (scanner.peek() == '#') {
                metadataReader.read();
            } else if (!scanner.isAtLineEnd()) {
                sampleReader.read();
            }
        }
        if (eofOffset.isEmpty()) {
            throw scanner.newError(Reason.of("the last line is not \"# EOF\""));
        }
        return families.build();
    }

    /** Returns the offset of {@code # EOF}, or empty if that marker is not the last non-empty line. */
    private static OptionalInt findEofMarker(byte[] body, int length) {
        int end = length;
        while (end > 0 && (body[end - 1] == '\n' || TextScanner.isTrailingWhitespace(body[end - 1]))) {
            end--;
        }
        int start = end - EOF.length;
        boolean terminated = start >= 0
                && (start == 0 || body[start - 1] == '\n')
                && Arrays.equals(body, start, end, EOF, 0, EOF.length);
        return terminated ? OptionalInt.of(start) : OptionalInt.empty();
    }
}
