package dev.quorumgate.state.select;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.GlobPattern.Verdict;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A condition on one label, as in PromQL: an absent label counts as empty, and a pattern must match the whole value.
 * Immutable.
 *
 * <p>Patterns use RE2J, which matches in linear time and has its own Unicode tables, so nodes with different Java
 * versions agree. Only case-insensitive matching relies on the JDK, and it loops forever for some characters.
 * Case-insensitive patterns are therefore restricted to ASCII. A {@link GlobPattern} decides most values without RE2J.
 */
public final class LabelMatcher {
    static final int PATTERN_LENGTH_MAX = 500;

    /**
     * The maximum number of compiled instructions in one pattern, and in all patterns of a selector. Matching may visit
     * every instruction for each character.
     */
    static final int PROGRAM_SIZE_MAX = 1000;

    private static final long UNICODE_CLASS_SIZE = 100;
    private static final long GLOB_SIZE = 3;

    private static final java.util.regex.Pattern IGNORES_CASE = java.util.regex.Pattern.compile("\\(\\?[imsU-]*i");

    /** Matches a non-ASCII character, or an escape that may denote one: {@code \x{e4}}, {@code \344}, {@code \pL}. */
    private static final java.util.regex.Pattern BEYOND_ASCII =
            java.util.regex.Pattern.compile("[^\\x00-\\x7f]|\\\\[xpP0-9]");

    /** Matches a pattern that accepts every value with a literal prefix. */
    private static final java.util.regex.Pattern PREFIX_PATTERN = java.util.regex.Pattern.compile("[\\w/:-]+\\.\\*");

    /** How the label is compared. */
    public enum Operator {
        EQUAL("="),
        NOT_EQUAL("!="),
        MATCHES("=~"),
        NOT_MATCHES("!~");

        private final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }

        /** Returns the operator in the syntax of PromQL. */
        public String symbol() {
            return symbol;
        }

        public boolean hasPattern() {
            return this == MATCHES || this == NOT_MATCHES;
        }
    }

    private final String name;
    private final Operator operator;
    private final String value;

    /** The compiled pattern, unless the globs decide every value. */
    private final Optional<Pattern> pattern;

    private final int programSize;
    private final @Nullable GlobPattern globs;
    private final int hash;

    /**
     * Caches RE2J's last result. Groups are sorted by job, so a pattern often sees the same value many times in a
     * row.
     */
    private volatile @Nullable Match lastMatch;

    private record Match(String value, boolean isMatch) {}

    private LabelMatcher(String name, Operator operator, String value, Optional<Pattern> pattern) {
        this.name = name;
        this.operator = operator;
        this.value = value;
        GlobPattern translated = pattern.isPresent() ? new GlobPattern(value) : null;
        this.globs = translated;
        this.pattern = translated != null && translated.isExact() ? Optional.empty() : pattern;
        this.programSize = pattern.map(Pattern::programSize).orElse(0);
        this.hash = Objects.hash(name, operator, value);
    }

    /**
     * Creates a matcher.
     *
     * @param value the literal label value, or a regular expression for {@code =~} and {@code !~}
     * @throws InvalidSelectorException if the pattern is malformed or too large
     */
    public static LabelMatcher of(String name, Operator operator, String value) throws InvalidSelectorException {
        if (!Utf16.isWellFormed(name) || !Utf16.isWellFormed(value)) {
            // The log would store a replacement character, so different groups would match.
            throw new InvalidSelectorException("the label matcher has a lone surrogate, which is not a character");
        }
        return new LabelMatcher(
                name,
                operator,
                value,
                operator.hasPattern() ? Optional.of(compilePattern(name, value)) : Optional.empty());
    }

    public String name() {
        return name;
    }

    public Operator operator() {
        return operator;
    }

    public String value() {
        return value;
    }

    public boolean matches(String labelValue) {
        return switch (operator) {
            case EQUAL -> labelValue.equals(value);
            case NOT_EQUAL -> !labelValue.equals(value);
            case MATCHES -> matchesPattern(labelValue);
            case NOT_MATCHES -> !matchesPattern(labelValue);
        };
    }

    /** Returns false if the value does not match, and true if it matches or the result requires RE2J. */
    boolean mayMatch(String labelValue) {
        return globs == null
                ? matches(labelValue)
                : globs.test(labelValue) != (operator == Operator.MATCHES ? Verdict.NO_MATCH : Verdict.MATCH);
    }

    /** Returns whether string comparisons decide if the value matches, so that RE2J does not run. */
    boolean isDecidedByStrings(String labelValue) {
        return globs == null || globs.test(labelValue) != Verdict.UNDECIDED;
    }

    private boolean matchesPattern(String labelValue) {
        Verdict verdict = Objects.requireNonNull(globs).test(labelValue);
        if (verdict != Verdict.UNDECIDED) {
            return verdict == Verdict.MATCH;
        }
        Match match = lastMatch;
        if (match == null || !match.value.equals(labelValue)) {
            match = new Match(labelValue, pattern.orElseThrow().matches(labelValue));
            lastMatch = match;
        }
        return match.isMatch;
    }

    /** Returns the number of instructions of the compiled pattern; 0 without a pattern. */
    public int programSize() {
        return programSize;
    }

    /** Returns the memory that the pattern takes, in units of about 50 bytes. */
    public long estimatePatternSize() {
        if (pattern.isPresent()) {
            return programSize + value.length() + UNICODE_CLASS_SIZE * PatternExpansion.countUnicodeClasses(value);
        }
        return globs == null
                ? 0
                : globs.alternatives().stream()
                        .mapToLong(glob -> GLOB_SIZE + glob.length() / 50)
                        .sum();
    }

    /** Returns globs of which each accepted value matches at least one, or none if the matcher is a negation. */
    List<Glob> alternatives() {
        return switch (operator) {
            case EQUAL -> List.of(Glob.ofLiteral(value));
            case MATCHES -> Objects.requireNonNull(globs).alternatives();
            case NOT_EQUAL, NOT_MATCHES -> List.of();
        };
    }

    /** Returns all values that the matcher accepts if it spells them out, as {@code a|b} does, and otherwise none. */
    public List<String> literalValues() {
        List<Glob> alternatives = alternatives();
        return alternatives.stream().allMatch(Glob::isLiteral)
                ? alternatives.stream().map(Glob::prefix).toList()
                : List.of();
    }

    /** Returns whether the matcher spells out at least one value, as {@code a|b.*} does. */
    public boolean hasLiteralAlternative() {
        return alternatives().stream().anyMatch(Glob::isLiteral);
    }

    /**
     * Returns true if no value satisfies both matchers, because they require different beginnings, and false if in
     * doubt.
     */
    public boolean excludes(LabelMatcher other) {
        return name.equals(other.name)
                && !alternatives().isEmpty()
                && !other.alternatives().isEmpty()
                && alternatives().stream()
                        .map(Glob::prefix)
                        .noneMatch(own -> other.alternatives().stream()
                                .map(Glob::prefix)
                                .anyMatch(prefix -> own.startsWith(prefix) || prefix.startsWith(own)));
    }

    /** Returns a matcher for one value of the same label. */
    LabelMatcher narrowTo(String literal) {
        return new LabelMatcher(name, Operator.EQUAL, literal, Optional.empty());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LabelMatcher matcher
                && name.equals(matcher.name)
                && operator == matcher.operator
                && value.equals(matcher.value);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** Returns a form such as {@code zone=~"eu-.*"}, which can be pasted between single quotes in a rules file. */
    @Override
    public String toString() {
        return (PromQl.formatLabelName(name) + operator.symbol + PromQl.quote(value)).replace("'", "\\x27");
    }

    String toUnescapedString() {
        return name + operator.symbol + "\"" + value + "\"";
    }

    /** Returns true if this matcher accepts every value that the other one accepts, and false if in doubt. */
    boolean includes(LabelMatcher other) {
        if (!name.equals(other.name)) {
            return false;
        }
        List<String> values = other.literalValues();
        if (!values.isEmpty()) {
            return values.stream().allMatch(this::matches);
        }
        if (operator == Operator.MATCHES
                && other.operator == Operator.MATCHES
                && PREFIX_PATTERN.matcher(value).matches()) {
            // Each alternative must start with the prefix, and no repetition may make its last character optional.
            String prefix = value.substring(0, value.length() - ".*".length());
            return Stream.of(other.value.split("\\|", -1))
                    .allMatch(alternative -> alternative.matches(prefix + "(?![*?{]).*"));
        }
        return equals(other);
    }

    /** Returns the value of this matcher's label in the key, or an empty string if the label is absent. */
    public String findLabelValue(GroupingKey key) {
        return name.equals(GroupingKey.JOB) ? key.job() : findLabelValue(key.labels());
    }

    public String findLabelValue(List<Label> labels) {
        for (Label label : labels) {
            if (label.name().equals(name)) {
                return label.value();
            }
        }
        return "";
    }

    private static Pattern compilePattern(String name, String value) throws InvalidSelectorException {
        if (value.length() > PATTERN_LENGTH_MAX) {
            throw new InvalidSelectorException("the pattern for label '" + name + "' has " + value.length()
                    + " characters; at most " + PATTERN_LENGTH_MAX + " are possible");
        }
        if (!PatternExpansion.isWithinLimit(value)) {
            throw patternTooLargeError(name);
        }
        if (IGNORES_CASE.matcher(value).find() && BEYOND_ASCII.matcher(value).find()) {
            throw new InvalidSelectorException(
                    "the pattern for label '" + name
                            + "' ignores case and is not ASCII, for which Java versions differ; write both cases: [\u00c4\u00e4]");
        }
        try {
            // As in PromQL, a dot also matches a line feed.
            Pattern pattern = Pattern.compile(value, Pattern.DOTALL);
            if (pattern.programSize() > PROGRAM_SIZE_MAX) {
                throw patternTooLargeError(name);
            }
            return pattern;
        } catch (PatternSyntaxException e) {
            throw new InvalidSelectorException("the pattern \"" + value + "\" for label '" + name
                    + "' is not a valid RE2 regular expression: " + e.getDescription());
        } catch (StackOverflowError e) {
            throw patternTooLargeError(name); // deep nesting, which the program size does not reveal
        }
    }

    static InvalidSelectorException patternTooLargeError(String name) {
        return new InvalidSelectorException("the pattern for label '" + name
                + "' would take too long to match: it is too large when its repetitions are written out; make their"
                + " counts smaller");
    }
}
