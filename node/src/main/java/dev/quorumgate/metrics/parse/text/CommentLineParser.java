package dev.quorumgate.metrics.parse.text;

import dev.quorumgate.common.text.Reason;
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
public final class CommentLineParser {
    /**
     * Caches parsed HELP and TYPE lines, which make up most of a typical body and repeat in every push of a job. This
     * parses ten families in 9 µs instead of 13 µs with C1. Each set of name rules has its own cache, because the rules
     * affect parsing.
     */
    private static final Map<NameRules, BytesCache<Declaration>> LINE_CACHES =
            Map.of(NameRules.LEGACY, new BytesCache<>(), NameRules.UTF8, new BytesCache<>());

    private final TextScanner scanner;
    private final TextElementReader elements;
    private final TextFamilies families;
    private final BytesCache<Declaration> lineCache;

    /** A parsed HELP or TYPE line. Exactly one of {@code help} and {@code type} is set. */
    private record Declaration(
            String name, @Nullable String help, @Nullable MetricType type) {}

    CommentLineParser(TextScanner scanner, TextElementReader elements, TextFamilies families, NameRules rules) {
        this.scanner = scanner;
        this.elements = elements;
        this.families = families;
        this.lineCache = Objects.requireNonNull(LINE_CACHES.get(rules));
    }

    /** Reads a comment line and applies any HELP or TYPE declaration. May stop before the end of the line. */
    void read() throws MalformedPushException {
        Declaration cached = scanner.findCachedLine(lineCache);
        if (cached == null || !applyDeclaration(cached)) {
            parseUncached();
        }
    }

    /**
     * Applies a cached declaration, or returns false if it conflicts with an earlier line. The caller then parses the
     * line, so that the error includes a column.
     */
    private boolean applyDeclaration(Declaration declaration) {
        elements.cacheMetricName(declaration.name);
        TextFamilyBuilder family = families.resolveFamily(declaration.name);
        if (declaration.help != null && !family.hasHelp()) {
            family.setHelp(declaration.help);
        }
        return declaration.type == null || tryDeclareType(family, declaration.type);
    }

    private void parseUncached() throws MalformedPushException {
        scanner.skipByte();
        boolean mayBeFreeText =
                !scanner.isAtWhitespace(); // #TYPE is a comment for Prometheus, and a keyword for the Pushgateway
        scanner.skipWhitespace();
        Token keyword = scanner.readWord();
        boolean isHelp = keyword.contentEquals("HELP");
        boolean isType = keyword.contentEquals("TYPE");
        if (isHelp || isType) {
            readDeclaration(isHelp, mayBeFreeText);
        } else if (isTypeWithUnicodeSpace(keyword)) {
            throw scanner.newError(
                    Reason.of("invalid comment "),
                    keyword,
                    ConfusableCharacters.findHint(String.valueOf(keyword.decodeUtf8()))
                            .orElse(Reason.NONE));
        }
    }

    /**
     * Returns whether a token is TYPE next to non-ASCII whitespace. As a comment, the line would silently leave a
     * counter untyped, whereas a lost HELP line changes no value.
     */
    private static boolean isTypeWithUnicodeSpace(Token keyword) {
        String text = keyword.isAscii() ? null : keyword.decodeUtf8();
        return text != null && text.matches("\\h*TYPE(\\h.*)?");
    }

    private void readDeclaration(boolean isHelp, boolean mayBeFreeText) throws MalformedPushException {
        scanner.skipWhitespace();
        if (scanner.isAtLineEnd()) {
            return;
        }
        Token nameToken = elements.readMetricName();
        if (scanner.isAtLineEnd()) {
            return;
        }
        if (!scanner.isAtWhitespace()) {
            if (isHelp || mayBeFreeText) {
                return; // no metric can have such a name
            }
            throw scanner.newError(Reason.of("invalid metric name in comment"), ErrorHints.PLAIN_NAMES);
        }
        String name = elements.toMetricName(nameToken);
        TextFamilyBuilder family = families.resolveFamily(name);
        scanner.skipWhitespace();
        if (scanner.isAtLineEnd()) {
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
            String help = elements.readHelp(family.name());
            family.setHelp(help);
            scanner.cacheLine(lineCache, new Declaration(name, help, null));
        }
    }

    private void readType(String name, TextFamilyBuilder family, boolean mayBeFreeText) throws MalformedPushException {
        Token typeName = scanner.readRestOfLine();
        MetricType type = parseType(typeName.decodeUtf8());
        if (type == null && mayBeFreeText) {
            return;
        }
        if (type == null) {
            throw scanner.newError(
                    Reason.of("unknown metric type "),
                    typeName,
                    scanner.hasLiteralBackslashN() ? ErrorHints.LITERAL_BACKSLASH_N : ErrorHints.TYPES);
        }
        if (!tryDeclareType(family, type)) {
            throw scanner.newError(
                    Reason.of(
                            "second TYPE line for metric name %s, or TYPE reported after samples",
                            GoQuote.quote(family.name())),
                    Reason.of(
                            "it is %s in the lines above, and %s here",
                            Reason.ofPublic(family.type().lowerCaseName()), Reason.ofPublic(type.lowerCaseName())));
        }
        scanner.cacheLine(lineCache, new Declaration(name, null, type));
    }

    /**
     * Sets a family's type, or requests a reparse if the type changes the meaning of earlier samples. Returns false if
     * the family has a conflicting type.
     */
    private boolean tryDeclareType(TextFamilyBuilder family, MetricType type) {
        if (family.isLateTypeDeclaration(type)
                || (!family.hasSamples() && families.hasUntypedComponents(family.name(), type))) {
            families.requestReparse();
        } else if (family.canDeclareType(type)) {
            family.declareType(type);
        } else {
            return false;
        }
        return true;
    }

    private static @Nullable MetricType parseType(@Nullable String typeName) {
        if (typeName == null) {
            return null;
        }
        return switch (typeName.toLowerCase(Locale.ROOT)) {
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
