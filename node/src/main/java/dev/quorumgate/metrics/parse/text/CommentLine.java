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
 * Parses lines that begin with {@code #}: HELP and TYPE of a family. Other comments are skipped.
 *
 * <p>A help text that is not UTF-8 is refused; the Pushgateway exposes it, and no scraper can read it.
 */
public final class CommentLine {
    /**
     * These lines are most of a usual body, and the same in each push of a job. The cache saves about 4 µs for ten families. The meaning of
     * a line depends on the rules for names.
     */
    private static final Map<NameRules, BytesCache<Declaration>> KNOWN_LINES =
            Map.of(NameRules.LEGACY, new BytesCache<>(), NameRules.UTF8, new BytesCache<>());

    private final TextScanner scanner;
    private final TextStrings strings;
    private final TextFamilies families;
    private final BytesCache<Declaration> knownLines;

    /** What a valid line declares: a HELP text or a type. */
    private record Declaration(
            String name, @Nullable String help, @Nullable MetricType type) {}

    CommentLine(TextScanner scanner, TextStrings strings, TextFamilies families, NameRules rules) {
        this.scanner = scanner;
        this.strings = strings;
        this.families = families;
        this.knownLines = Objects.requireNonNull(KNOWN_LINES.get(rules));
    }

    /** Parses a line, or the part of it that has a meaning. */
    void read() throws MalformedPushException {
        Declaration known = scanner.findLine(knownLines);
        if (known == null || !apply(known)) {
            parse();
        }
    }

    /** Returns false if the line contradicts an earlier one. It is then parsed, so that the error has its column. */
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

    /** It would be skipped as a comment, without an error. */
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

    /** The first one counts: shell loops repeat it before each sample, and some clients vary it. */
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

    /** Returns false if the family has a type that contradicts this one. */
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
            case "info", "stateset" -> MetricType.GAUGE; // of OpenMetrics
            case "histogram" -> MetricType.HISTOGRAM;
            case "gauge_histogram", "gaugehistogram" -> MetricType.GAUGE_HISTOGRAM;
            default -> null;
        };
    }
}
