package dev.quorumgate.state.select;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Matches a valid RE2 pattern by string comparisons as far as possible, because RE2J takes microseconds for each value.
 * The pattern is translated to a list of {@link Glob}s. They decide all values for {@code (db|web)-.*}, and rule out
 * most values for {@code host-[0-9]+}. Immutable.
 *
 * <p>A verdict other than {@link Verdict#UNDECIDED} must equal RE2J's result, even where RE2J is wrong. Otherwise,
 * members of different versions would diverge. From log format 13 on, the globs themselves are part of the format,
 * because they determine which rules the state machine tests, and which jobs a rule declares.
 */
final class GlobPattern {
    /** The result of the string comparisons. */
    enum Verdict {
        MATCH,
        NO_MATCH,
        UNDECIDED
    }

    private static final int GLOBS_MAX = 128;

    /** Limits the globs for adjacent groups of alternatives, whose number would otherwise grow exponentially. */
    private static final int COMBINATIONS_MAX = 16;

    private static final String IGNORE_CASE = "(?i)";
    private static final List<String> UNKNOWN = List.of(String.valueOf(Glob.UNKNOWN));

    /** Matches a character class without POSIX classes, a Perl class, a control character or an assertion. */
    private static final Pattern OPAQUE_ATOM =
            Pattern.compile("\\[\\^?+(?:[^\\[\\]\\\\]|\\\\.)++]|\\\\[dDsSwWbBAzafnrtv]|[.^$]", Pattern.DOTALL);

    private static final Pattern REPETITION = Pattern.compile("([*+?]|\\{\\d+(?:,\\d*)?})\\??");

    private final Glob[] globs;
    private final boolean ignoresCase;

    GlobPattern(String pattern) {
        this.ignoresCase = pattern.startsWith(IGNORE_CASE);
        this.globs = new Translator(pattern.substring(ignoresCase ? IGNORE_CASE.length() : 0), ignoresCase)
                .translate().stream().distinct().map(Glob::new).toArray(Glob[]::new);
    }

    /** Returns globs of which each matching value matches at least one. */
    List<Glob> alternatives() {
        return ignoresCase ? List.of(new Glob(UNKNOWN.get(0))) : List.of(globs);
    }

    /** Returns whether {@link #test} decides every value. */
    boolean isExact() {
        return alternatives().stream().allMatch(Glob::isExact);
    }

    Verdict test(String value) {
        if (ignoresCase && !isAscii(value)) {
            return Verdict.UNDECIDED; // the Kelvin sign matches k
        }
        String text = ignoresCase ? value.toLowerCase(Locale.ROOT) : value;
        Verdict verdict = Verdict.NO_MATCH;
        for (Glob glob : globs) {
            if (glob.matches(text)) {
                if (glob.isExact() && !ignoresCase) {
                    return Verdict.MATCH;
                }
                verdict = Verdict.UNDECIDED;
            }
        }
        return verdict;
    }

    private static boolean isAscii(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Translates a pattern to the source texts of its globs. Single-use. */
    private static final class Translator {
        private final String pattern;
        private final boolean ignoresCase;

        /**
         * Whether RE2J may confuse an uppercase letter with the class of its two cases, as it does when it merges the
         * alternatives of {@code [Aa]b|A.}. It reads {@code (?:A|a)} as such a class too.
         */
        private final boolean mayConfuseCases;

        private int position;
        private boolean isSupported = true;

        Translator(String pattern, boolean ignoresCase) {
            this.pattern = pattern;
            this.ignoresCase = ignoresCase;
            this.mayConfuseCases = pattern.contains("|") && (pattern.contains("[") || pattern.contains("(?:"));
        }

        List<String> translate() {
            List<String> sources = parseAlternatives(true);
            // Each wildcard adds a string, and the memory must stay proportional to the pattern.
            long wildcards = sources.stream()
                    .flatMapToInt(String::chars)
                    .filter(c -> Character.isSurrogate((char) c))
                    .count();
            return isSupported && position == pattern.length() && wildcards <= 2L * pattern.length()
                    ? sources
                    : UNKNOWN;
        }

        private List<String> parseAlternatives(boolean isTopLevel) {
            List<String> sources = new ArrayList<>();
            do {
                sources.addAll(parseSequence(isTopLevel));
            } while (tryConsume("|"));
            return sources.size() <= GLOBS_MAX ? sources : UNKNOWN;
        }

        private List<String> parseSequence(boolean isTopLevel) {
            // The whole value must match, so anchors at its ends change nothing.
            if (isTopLevel) {
                tryConsume("^");
            }
            List<String> sources = List.of("");
            while (isSupported && !endsSequence(position)) {
                if (!(isTopLevel && endsSequence(position + 1) && tryConsume("$"))) {
                    sources = concatenate(sources, parseRepeatedAtom());
                }
            }
            return sources;
        }

        private boolean endsSequence(int at) {
            return at >= pattern.length() || pattern.charAt(at) == '|' || pattern.charAt(at) == ')';
        }

        private static List<String> concatenate(List<String> heads, List<String> tails) {
            boolean isTooMany = heads.size() > 1 && tails.size() > 1 && heads.size() * tails.size() > COMBINATIONS_MAX;
            List<String> sources = new ArrayList<>();
            for (String head : heads) {
                for (String tail : isTooMany ? UNKNOWN : tails) {
                    sources.add(head + tail);
                }
            }
            return sources;
        }

        private List<String> parseRepeatedAtom() {
            boolean isDot = pattern.charAt(position) == '.';
            List<String> atom = parseAtom();
            Matcher repetition = REPETITION.matcher(pattern);
            if (!tryConsume(repetition)) {
                return atom;
            }
            String operator = repetition.group(1);
            if (operator.equals("?")) {
                List<String> sources = new ArrayList<>(atom);
                sources.add("");
                return sources;
            }
            return isDot && operator.length() == 1
                    ? List.of(String.valueOf(operator.equals("*") ? Glob.ANY : Glob.NON_EMPTY))
                    : UNKNOWN;
        }

        private List<String> parseAtom() {
            // Flags and named groups fail below, at their question mark.
            if (tryConsume("(?:") || tryConsume("(")) {
                List<String> group = parseAlternatives(false);
                isSupported &= tryConsume(")");
                return group;
            }
            if (tryConsume(OPAQUE_ATOM.matcher(pattern))) {
                return UNKNOWN;
            }
            boolean isEscaped = tryConsume("\\");
            int c = pattern.codePointAt(position);
            position += Character.charCount(c);
            isSupported &= isEscaped ? c <= 0x7f && !Character.isLetterOrDigit(c) : "*+?{[".indexOf(c) < 0;
            if (!Character.isBmpCodePoint(c) || (mayConfuseCases && (c > 0x7f || (c >= 'A' && c <= 'Z')))) {
                return UNKNOWN;
            }
            // A pattern that ignores case is ASCII.
            String literal = Character.toString(c);
            return List.of(ignoresCase ? literal.toLowerCase(Locale.ROOT) : literal);
        }

        private boolean tryConsume(String symbol) {
            boolean isNext = pattern.startsWith(symbol, position);
            position += isNext ? symbol.length() : 0;
            return isNext;
        }

        private boolean tryConsume(Matcher token) {
            boolean isNext = token.region(position, pattern.length()).lookingAt();
            position = isNext ? token.end() : position;
            return isNext;
        }
    }
}
