package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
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
 * <p>{@link CommentLineParser} parses comments, and {@link SeriesParser} parses names and labels.
 * {@code docs/reference/differences.md} lists the differences from the Pushgateway's parser.
 */
public final class TextParser {
    private final TextScanner scanner;
    private final TextElementReader elements;
    private final TextFamilies families;
    private final SeriesParser<TextFamilyBuilder> series;
    private final CommentLineParser commentParser;

    /**
     * Creates a parser for one pass over the body.
     *
     * @param types the family types that an earlier pass found in TYPE lines, or empty if unknown
     */
    private TextParser(byte[] body, int length, NameRules rules, ParserMemory memory, Map<String, MetricType> types) {
        this.scanner = new TextScanner(body, length, memory);
        this.elements = new TextElementReader(scanner, rules);
        this.families = new TextFamilies(scanner, types);
        this.series = new SeriesParser<>(scanner, elements, families);
        this.commentParser = new CommentLineParser(scanner, elements, families, rules);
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
        if (parser.families.needsReparse()) {
            TextParser typePass = new TextParser(body, length, rules, ParserMemory.UNCOUNTED, Map.of());
            typePass.parseLines(false);
            parser = new TextParser(body, length, rules, memory, typePass.families.declaredTypes());
            parser.parseLines(true);
        }
        return parser.families.build();
    }

    /** Parses all lines, or only the comment lines if {@code withSamples} is false. */
    private void parseLines(boolean withSamples) throws MalformedPushException {
        while (scanner.nextLine()) {
            if (scanner.peek() == '#') {
                rejectCommentOnlyBody();
                commentParser.read();
            } else if (withSamples && !scanner.isAtLineEnd()) {
                parseSample();
            }
        }
    }

    private void parseSample() throws MalformedPushException {
        FamilySamples samples = series.read().samples();
        samples.add(series.samplePart(), series.labels(), series.bound(), elements.readFloat("value"));
        if (!scanner.isAtLineEnd()) {
            samples.setTimestamp(parseTimestamp());
        }
    }

    /**
     * Parses a sample's timestamp. The result is used only in an error message, because pushes with timestamps are
     * rejected.
     */
    private String parseTimestamp() throws MalformedPushException {
        scanner.skipWhitespace();
        Token token = scanner.readWord();
        OptionalLong timestamp = token.toLong();
        if (timestamp.isEmpty()) {
            throw scanner.newError(Reason.of("expected integer as timestamp, got "), token, ErrorHints.NO_TIMESTAMP);
        }
        Token rest = scanner.readRestOfLine();
        if (!rest.isEmpty()) {
            throw scanner.newError(Reason.of("spurious string after timestamp: "), rest, ErrorHints.NO_TIMESTAMP);
        }
        return Long.toString(timestamp.getAsLong());
    }

    /**
     * Rejects a body that has become a single comment by losing its line feeds. The push would otherwise store nothing.
     */
    private void rejectCommentOnlyBody() throws MalformedPushException {
        boolean hasLiteralBackslashN = scanner.isOnlyLine() && scanner.hasLiteralBackslashN();
        if (hasLiteralBackslashN || scanner.isLineWholeBody()) {
            throw scanner.newError(
                    Reason.of("unexpected end of input stream"),
                    hasLiteralBackslashN ? ErrorHints.LITERAL_BACKSLASH_N : ErrorHints.COMMENT_ONLY_BODY);
        }
    }
}
