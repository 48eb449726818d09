package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Selects the groups whose grouping labels all matchers match. Without matchers, it selects every group. Immutable. */
public final class GroupSelector {
    public static final GroupSelector ALL = new GroupSelector(List.of());

    public static final int MATCHERS_MAX = 20;

    /** Represents any job. No real job has this name. It consists of letters only, so that wide patterns match it. */
    private static final GroupingKey ANY_JOB = GroupingKey.of(Map.of(GroupingKey.JOB, "xqzxqzxqz"));

    private final List<LabelMatcher> matchers;
    private final List<LabelMatcher> cheapestFirst;

    private GroupSelector(List<LabelMatcher> matchers) {
        this.matchers = matchers;
        this.cheapestFirst = matchers.stream()
                .sorted(Comparator.comparing(matcher -> matcher.operator().hasPattern()))
                .toList();
    }

    /**
     * Creates a selector.
     *
     * @throws InvalidSelectorException if the patterns are too large
     */
    public static GroupSelector of(List<LabelMatcher> matchers) throws InvalidSelectorException {
        if (matchers.size() > MATCHERS_MAX) {
            throw new InvalidSelectorException(
                    matchers.size() + " label matchers; at most " + MATCHERS_MAX + " are possible");
        }
        GroupSelector selector = new GroupSelector(List.copyOf(matchers));
        if (selector.programSize() > LabelMatcher.PROGRAM_SIZE_MAX) {
            throw new InvalidSelectorException(
                    "the patterns would take too long to match: all together they are too large; use fewer or simpler"
                            + " ones");
        }
        return selector;
    }

    public List<LabelMatcher> matchers() {
        return matchers;
    }

    /** Returns the selector with some of the matchers. */
    public GroupSelector only(Predicate<LabelMatcher> isKept) {
        return new GroupSelector(matchers.stream().filter(isKept).toList());
    }

    /** Returns the same matchers, with patterns after all others. */
    public List<LabelMatcher> cheapestFirst() {
        return cheapestFirst;
    }

    /**
     * Returns whether groups are selected whatever their job is, if they have no other label. Such a selector may select all
     * groups. PromQL checks whether the empty label set matches, but no group is without a job, so {@code job!=""} would pass.
     */
    public boolean choosesAnyJob() {
        return matches(ANY_JOB);
    }

    /** Returns whether a group is selected. Patterns from requests need a {@link Selection}, which limits their time. */
    public boolean matches(GroupingKey key) {
        for (LabelMatcher matcher : cheapestFirst) {
            if (!matcher.matches(matcher.valueIn(key))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the job that all selected groups have, if a matcher demands one. Their keys are neighbours. */
    public Optional<String> onlyJob() {
        return matchers.stream()
                .filter(matcher ->
                        matcher.name().equals(GroupingKey.JOB) && matcher.operator() == LabelMatcher.Operator.EQUAL)
                .map(LabelMatcher::value)
                .filter(job -> !job.isEmpty())
                .findFirst();
    }

    /** Returns the labels that all selected groups have. It must name a job. */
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

    /** Returns a text for people: <code>{job="a",zone=~"eu-.*"}</code>. */
    @Override
    public String toString() {
        return matchers.stream().map(LabelMatcher::toString).collect(Collectors.joining(",", "{", "}"));
    }
}
