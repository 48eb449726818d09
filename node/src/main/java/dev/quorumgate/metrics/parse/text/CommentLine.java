package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.BytesCache;
import dev.quorumgate.metrics.model.MetricType;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Parses HELP and TYPE lines in text format 0.0.4, and skips other comments.
 *
 * <p>A help string that is not valid UTF-8 is rejected. The Pushgateway exposes such a string, which scrapers then
 * cannot read.
 */
public final class CommentLine {
    /**
     * Caches parsed HELP and TYPE lines, which make up most of a typical body and repeat in every push of a job. This
     * saves about 4 µs per ten families. Each set of name rules has its own cache, because the rules affect parsing.
     */
    private static final Map<NameRules, BytesCache<Declaration>> KNOWN_LINES =
            Map.of(NameRules.LEGACY, new BytesCache<>(), NameRules.UTF8, new BytesCache<>());

    private final TextScanner scanner;
    private final TextStrings strings;
    private final TextFamilies families;
    private final BytesCache<Declaration> knownLines;

    /** A parsed HELP or TYPE line. Exactly one of {@code help} and {@code type} is set. */
    private record Declaration(
            String name, @Nullable String help, @Nullable MetricType type) {}

    CommentLine(TextScanner scanner, TextStrings strings, TextFamilies families, NameRules rules) {
        this.scanner = scanner;
        this.strings = strings;
        this.families = families;
        this.knownLines = Objects.requireNonNull(KNOWN_LINES.get(rules));
    }

    /** Reads a comment line and applies any HELP or TYPE declaration. May stop before the end of the line. */
    void read() throws MalformedPushException {
        Declaration known = scanner.findLine(knownLines);
        if (known == null || !apply(known)) {
            parse();
        }
    }

    /**
     * Applies a cached declaration, or returns false if it conflicts with an earlier line. The caller then parses the
     * line, so that the error includes a column.
     */
    private boolean apply(Declaration line) {
        strings.expectMetricName(line.name);
        TextFamilyBuilder family = families.of(line.name);
        if (line.help != null && !family.hasHelp()) {
            family.setHelp(line.help);
        }
        return line.type == null || declare(family, line.type);
    }

    private void parse() throws MalformedPushException {
        scanner.skip();
        boolean mayBeFreeText =
                !scanner.atBlank(); // #TYPE is a comment for Prometheus, and a keyword for the Pushgateway
        scanner.skipBlanks();
        Token keyword = scanner.readWord();
        boolean isHelp = keyword.is("HELP");
        boolean isType = keyword.is("TYPE");
        if (isHelp || isType) {
            readOfFamily(isHelp, mayBeFreeText);
        } else if (isKeywordWithAnotherBlank(keyword)) {
            throw scanner.error(
                    "invalid comment ",
                    keyword,
                    ConfusableCharacters.in(String.valueOf(keyword.text())).orElse(""));
        }
    }

    /**
     * Returns whether a token is HELP or TYPE next to non-ASCII whitespace. The line would otherwise be silently
     * skipped as a comment.
     */
    private static boolean isKeywordWithAnotherBlank(Token keyword) {
        String text = keyword.isAscii() ? null : keyword.text();
        return text != null && text.matches("\\h*(HELP|TYPE)(\\h.*)?");
    }

    private void readOfFamily(boolean isHelp, boolean mayBeFreeText) throws MalformedPushException {
        scanner.skipBlanks();
        if (scanner.atLineEnd()) {
            return;
        }
        Token nameToken = strings.readMetricName();
        if (scanner.atLineEnd()) {
            return;
        }
        if (!scanner.atBlank()) {
            if (isHelp || mayBeFreeText) {
                return; // no metric can have such a name
            }
            throw scanner.error("invalid metric name in comment", ErrorHints.PLAIN_NAMES);
        }
        String name = strings.metricName(nameToken);
        TextFamilyBuilder family = families.of(name);
        scanner.skipBlanks();
        if (scanner.atLineEnd()) {
            return;
        }
        if (isHelp) {
            readHelp(name, family);
        } else {
            readType(name, family, mayBeFreeText);
        }
    }

    /**
     * Reads a help string, unless the family already has one. Shell loops repeat the HELP line before each sample, and
     * some clients vary it.
     */
    private void readHelp(String name, TextFamilyBuilder family) throws MalformedPushException {
        if (!family.hasHelp()) {
            String help = strings.readHelp(family.name());
            family.setHelp(help);
            scanner.keepLine(knownLines, new Declaration(name, help, null));
        }
    }

    private void readType(String name, TextFamilyBuilder family, boolean mayBeFreeText) throws MalformedPushException {
        Token word = scanner.readRestOfLine();
        MetricType type = typeOf(word.text());
        if (type == null && mayBeFreeText) {
            return;
        }
        if (type == null) {
            throw scanner.error(
                    "unknown metric type ",
                    word,
                    scanner.hasWrittenLineFeed() ? ErrorHints.WRITTEN_LINE_FEED : ErrorHints.TYPES);
        }
        if (!declare(family, type)) {
            throw scanner.error(
                    "second TYPE line for metric name " + GoQuote.quote(family.name())
                            + ", or TYPE reported after samples",
                    "it is " + family.type().word() + " in the lines above, and " + type.word() + " here");
        }
        scanner.keepLine(knownLines, new Declaration(name, null, type));
    }

    /**
     * Sets a family's type, or requests a reparse if the type changes the meaning of earlier samples. Returns false if
     * the family has a conflicting type.
     */
    private boolean declare(TextFamilyBuilder family, MetricType type) {
        if (family.isTypeLate(type) || (!family.hasSamples() && families.hasPartsOf(family.name(), type))) {
            families.readAgain();
        } else if (family.mayBe(type)) {
            family.declareType(type);
        } else {
            return false;
        }
        return true;
    }

    private static @Nullable MetricType typeOf(@Nullable String word) {
        if (word == null) {
            return null;
        }
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "counter" -> MetricType.COUNTER;
            case "gauge" -> MetricType.GAUGE;
            case "summary" -> MetricType.SUMMARY;
            case "untyped", "unknown" -> MetricType.UNTYPED;
            case "info", "stateset" -> MetricType.GAUGE; // OpenMetrics types
            case "histogram" -> MetricType.HISTOGRAM;
            case "gauge_histogram", "gaugehistogram" -> MetricType.GAUGE_HISTOGRAM;
            default -> null;
        };
    }
}
