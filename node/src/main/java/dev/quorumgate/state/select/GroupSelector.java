package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Selects the groups whose grouping labels satisfy all of its label matchers. A selector without matchers selects every
 * group. Immutable.
 */
public final class GroupSelector {
    public static final GroupSelector ALL = new GroupSelector(List.of());

    public static final int MATCHERS_MAX = 20;

    /**
     * A probe key for an arbitrary job. No real job has this name, and it contains only letters so that broad patterns
     * match it.
     */
    private static final GroupingKey ANY_JOB = GroupingKey.of(Map.of(GroupingKey.JOB, "xqzxqzxqz"));

    private final List<LabelMatcher> matchers;
    private final List<LabelMatcher> matchersByCost;

    private GroupSelector(List<LabelMatcher> matchers) {
        this.matchers = matchers;
        this.matchersByCost = matchers.stream()
                .sorted(Comparator.comparing(matcher -> matcher.operator().hasPattern()))
                .toList();
    }

    /**
     * Creates a selector.
     *
     * @throws InvalidSelectorException if the patterns are too large
     */
    public static GroupSelector of(List<LabelMatcher> matchers) throws InvalidSelectorException {
        checkMatcherCount(matchers.size());
        GroupSelector selector = new GroupSelector(List.copyOf(matchers));
        if (selector.programSize() > LabelMatcher.PROGRAM_SIZE_MAX) {
            throw new InvalidSelectorException(
                    "the patterns would take too long to match: all together they are too large; use fewer or simpler"
                            + " ones");
        }
        return selector;
    }

    static void checkMatcherCount(int count) throws InvalidSelectorException {
        if (count > MATCHERS_MAX) {
            throw new InvalidSelectorException(count + " label matchers; at most " + MATCHERS_MAX + " are possible");
        }
    }

    public List<LabelMatcher> matchers() {
        return matchers;
    }

    /** Returns a selector with only the matchers that satisfy the predicate. */
    public GroupSelector filterMatchers(Predicate<LabelMatcher> isKept) {
        return new GroupSelector(matchers.stream().filter(isKept).toList());
    }

    /** Returns the matchers in evaluation order, with regular expressions last. */
    public List<LabelMatcher> matchersByCost() {
        return matchersByCost;
    }

    /**
     * Returns whether the selector matches an arbitrary job with no other labels, and so may select all groups.
     * PromQL's test against the empty label set would miss {@code job!=""}, which matches every group.
     */
    public boolean matchesAnyJob() {
        return matches(ANY_JOB);
    }

    /**
     * Returns whether a group is selected. For patterns from requests, use a {@link Selection}, which limits the
     * matching time.
     */
    public boolean matches(GroupingKey key) {
        for (LabelMatcher matcher : matchersByCost) {
            if (!matcher.matches(matcher.findLabelValue(key))) {
                return false;
            }
        }
        return true;
    }

    /** Returns false if the group is not selected, and true if it is selected or the result requires RE2J. */
    public boolean mayMatch(GroupingKey key) {
        for (LabelMatcher matcher : matchersByCost) {
            if (!matcher.mayMatch(matcher.findLabelValue(key))) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if this selector matches every group that the other one can match, and false if in doubt. */
    public boolean includes(GroupSelector other) {
        return matchers.stream().allMatch(matcher -> other.matchers.stream().anyMatch(matcher::includes));
    }

    /**
     * Returns the job name that an equality matcher requires, if any. The groups of one job are adjacent in key order.
     */
    public Optional<String> exactJobName() {
        return matchers.stream()
                .filter(matcher ->
                        matcher.name().equals(GroupingKey.JOB) && matcher.operator() == LabelMatcher.Operator.EQUAL)
                .map(LabelMatcher::value)
                .filter(job -> !job.isEmpty())
                .findFirst();
    }

    /** Returns the jobs that the selector spells out, as {@code job="a"} and {@code job=~"a|b"} do. */
    public List<String> namedJobs() {
        Optional<String> exact = exactJobName();
        if (exact.isPresent()) {
            return List.of(exact.get());
        }
        List<LabelMatcher> onJob =
                matchers.stream().filter(GroupSelector::isOnJob).toList();
        return onJob.stream()
                // An optional part, as in db-?backup, allows spellings of which only one may exist.
                .filter(matcher -> !matcher.value().replace("(?:", "(").contains("?"))
                .flatMap(matcher -> matcher.literalValues().stream())
                .distinct()
                .filter(job -> !job.isEmpty() && onJob.stream().allMatch(matcher -> matcher.matches(job)))
                .toList();
    }

    /** Returns the selector for one of the {@link #namedJobs}, which it then names exactly. */
    public GroupSelector narrowToJob(String job) {
        return exactJobName().isPresent()
                ? this
                : new GroupSelector(matchers.stream()
                        .map(matcher -> isOnJob(matcher) ? matcher.narrowTo(job) : matcher)
                        .distinct()
                        .toList());
    }

    private static boolean isOnJob(LabelMatcher matcher) {
        return matcher.name().equals(GroupingKey.JOB);
    }

    /** Returns the labels that all selected groups share. The selector must name an exact job. */
    public GroupingKey commonKey() {
        Map<String, String> labels = new TreeMap<>();
        matchers.stream()
                .filter(matcher -> matcher.operator() == LabelMatcher.Operator.EQUAL
                        && !matcher.value().isEmpty())
                .forEach(matcher -> labels.put(matcher.name(), matcher.value()));
        return GroupingKey.of(labels);
    }

    public int programSize() {
        return matchers.stream().mapToInt(LabelMatcher::programSize).sum();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupSelector selector && matchers.equals(selector.matchers);
    }

    @Override
    public int hashCode() {
        return matchers.hashCode();
    }

    /** Returns a human-readable form, such as <code>{job="a",zone=~"eu-.*"}</code>. */
    @Override
    public String toString() {
        return matchers.stream().map(LabelMatcher::toString).collect(Collectors.joining(",", "{", "}"));
    }

    /** Returns the form without escapes that metric labels have, and the stored reasons of log formats before 14. */
    public String toUnescapedString() {
        return matchers.stream().map(LabelMatcher::toUnescapedString).collect(Collectors.joining(",", "{", "}"));
    }
}
