package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Parses a push in Prometheus text format 0.0.4. Time and memory are linear in the body size for any input.
 *
 * <p>{@link CommentLine} parses comments, and {@link SeriesParser} parses names and labels. {@code docs/differences.md}
 * lists the differences from the Pushgateway's parser.
 */
public final class TextParser {
    private final TextScanner scanner;
    private final TextStrings strings;
    private final TextFamilies families;
    private final SeriesParser<TextFamilyBuilder> series;
    private final CommentLine comment;

    /**
     * Creates a parser for one pass over the body.
     *
     * @param types the family types that an earlier pass found in TYPE lines, or empty if unknown
     */
    private TextParser(byte[] body, int length, NameRules rules, ParserMemory memory, Map<String, MetricType> types) {
        this.scanner = new TextScanner(body, length, memory);
        this.strings = new TextStrings(scanner, rules);
        this.families = new TextFamilies(scanner, types);
        this.series = new SeriesParser<>(scanner, strings, families);
        this.comment = new CommentLine(scanner, strings, families, rules);
    }

    /**
     * Parses a body in text format 0.0.4.
     *
     * @param length the number of valid bytes in {@code body}
     * @return the families that have samples, in input order and with unique names
     * @throws MalformedPushException at the first error, with its line number
     */
    public static List<PushedFamily> parse(byte[] body, int length, NameRules rules, ParserMemory memory)
            throws MalformedPushException {
        TextParser parser = new TextParser(body, length, rules, memory, Map.of());
        parser.parseLines(true);
        if (parser.families.mustBeReadAgain()) {
            TextParser types = new TextParser(body, length, rules, ParserMemory.UNCOUNTED, Map.of());
            types.parseLines(false);
            parser = new TextParser(body, length, rules, memory, types.families.types());
            parser.parseLines(true);
        }
        return parser.families.close();
    }

    /** Parses all lines, or only the comment lines if {@code withSamples} is false. */
    private void parseLines(boolean withSamples) throws MalformedPushException {
        while (scanner.nextLine()) {
            if (scanner.peek() == '#') {
                requireMore();
                comment.read();
            } else if (withSamples && !scanner.atLineEnd()) {
                parseSample();
            }
        }
    }

    private void parseSample() throws MalformedPushException {
        FamilySamples samples = series.read().samples();
        samples.add(series.part(), series.labels(), series.bound(), strings.readFloat("value"));
        if (!scanner.atLineEnd()) {
            samples.setTimestamp(parseTimestamp());
        }
    }

    /**
     * Parses a sample's timestamp. The result is used only in an error message, because pushes with timestamps are
     * rejected.
     */
    private String parseTimestamp() throws MalformedPushException {
        scanner.skipBlanks();
        Token token = scanner.readWord();
        OptionalLong timestamp = token.integer();
        if (timestamp.isEmpty()) {
            throw scanner.error("expected integer as timestamp, got ", token, ErrorHints.NO_TIMESTAMP);
        }
        Token rest = scanner.readRestOfLine();
        if (!rest.isEmpty()) {
            throw scanner.error("spurious string after timestamp: ", rest, ErrorHints.NO_TIMESTAMP);
        }
        return Long.toString(timestamp.getAsLong());
    }

    /**
     * Rejects a body that has become a single comment by losing its line feeds. The push would otherwise store nothing.
     */
    private void requireMore() throws MalformedPushException {
        boolean isWritten = scanner.isOnlyLine() && scanner.hasWrittenLineFeed();
        if (isWritten || scanner.isWholeBody()) {
            throw scanner.error(
                    "unexpected end of input stream",
                    isWritten ? ErrorHints.WRITTEN_LINE_FEED : ErrorHints.ONE_COMMENT);
        }
    }
}
