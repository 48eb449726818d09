package dev.quorumgate.state.select;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds a selector from a user's input, and checks each limit before it spends the memory that the limit protects.
 * These limits are stricter than those of {@link LabelMatcher#of}, which must accept every stored pattern. Single-use.
 */
final class SelectorBuilder {
    /** Compiling a pattern of this expanded length takes a few megabytes, even if the result is then rejected. */
    private static final long EXPANDED_LENGTH_MAX = 50_000;

    /** Patterns above this expanded length are compiled one at a time. */
    private static final long CONCURRENT_LENGTH_MAX = 2_000;

    /** A class such as {@code \pL} is one instruction, but has a table of several kilobytes. */
    private static final int UNICODE_CLASSES_MAX = 50;

    private record Term(String name, LabelMatcher.Operator operator, String value) {}

    private final List<Term> terms = new ArrayList<>();

    void add(String name, LabelMatcher.Operator operator, String value) {
        terms.add(new Term(name, operator, value));
    }

    GroupSelector build() throws InvalidSelectorException {
        GroupSelector.checkMatcherCount(terms.size());
        int unicodeClasses = terms.stream()
                .filter(term -> term.operator.hasPattern())
                .mapToInt(term -> PatternExpansion.countUnicodeClasses(term.value))
                .sum();
        if (unicodeClasses > UNICODE_CLASSES_MAX) {
            throw new InvalidSelectorException("the patterns have " + unicodeClasses
                    + " Unicode classes such as \\pL; at most " + UNICODE_CLASSES_MAX + " are possible");
        }
        List<LabelMatcher> matchers = new ArrayList<>();
        GroupSelector selector = GroupSelector.ALL;
        for (Term term : terms) {
            matchers.add(compile(term));
            selector = GroupSelector.of(matchers); // checks the total size before the next pattern is compiled
        }
        return selector;
    }

    private static LabelMatcher compile(Term term) throws InvalidSelectorException {
        // A pattern with too many characters is rejected before it is compiled.
        if (!term.operator.hasPattern()
                || term.value.length() > LabelMatcher.PATTERN_LENGTH_MAX
                || PatternExpansion.expandsToAtMost(term.value, CONCURRENT_LENGTH_MAX)) {
            return LabelMatcher.of(term.name, term.operator, term.value);
        }
        if (!PatternExpansion.expandsToAtMost(term.value, EXPANDED_LENGTH_MAX)) {
            throw LabelMatcher.patternTooLargeError(term.name);
        }
        return compileExclusively(term);
    }

    private static synchronized LabelMatcher compileExclusively(Term term) throws InvalidSelectorException {
        return LabelMatcher.of(term.name, term.operator, term.value);
    }
}
