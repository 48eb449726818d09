package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a view, with the state that they need.
 *
 * @param version number of changes; 0 if the cluster never had rules
 * @param scheduledSince for each rule, when its schedule began to apply, in Unix nanoseconds; empty if no rule has a schedule
 * @param usage for each rule, in their order; zero for a rule without limits. Derived data, which is not part of the hash
 */
public record ActiveRules(
        Rules document, long version, ExpiryClock clock, List<Long> scheduledSince, List<Usage> usage) {
    static final ActiveRules NONE = new ActiveRules(Rules.NONE, 0, ExpiryClock.NOT_STARTED, List.of(), List.of());

    /** The amounts that count against the limits of a rule. */
    public record Usage(long groups, long series) {
        public Usage plus(Usage more) {
            return new Usage(groups + more.groups, series + more.series);
        }
    }

    public static List<Usage> noUsage(Rules document) {
        return Collections.nCopies(document.list().size(), new Usage(0, 0));
    }

    /**
     * Returns the next version, whose usage is still to be counted.
     *
     * @param datesIntervals whether an interval counts as a schedule
     */
    public ActiveRules replacedBy(Rules next, long timeNanos, boolean datesIntervals) {
        boolean startsExpiry =
                document.shortestExpiry().isEmpty() && next.shortestExpiry().isPresent();
        return new ActiveRules(
                next,
                version + 1,
                startsExpiry ? clock.restarted(timeNanos) : clock,
                scheduledSince(next, timeNanos, datesIntervals),
                noUsage(next));
    }

    /** A schedule keeps its time. Otherwise frequent changes of other rules would hide a job that has never run. */
    private List<Long> scheduledSince(Rules next, long timeNanos, boolean datesIntervals) {
        if (next.list().stream()
                .noneMatch(rule -> rule.timing()
                        .filter(timing -> datesIntervals || timing.hasCron())
                        .isPresent())) {
            return List.of();
        }
        Map<List<?>, Long> known = new HashMap<>();
        for (int i = 0; i < scheduledSince.size(); i++) {
            Rule rule = document.list().get(i);
            known.putIfAbsent(List.of(rule.selector(), rule.timing()), scheduledSince.get(i));
        }
        return next.list().stream()
                .map(rule -> known.getOrDefault(List.of(rule.selector(), rule.timing()), timeNanos))
                .toList();
    }

    public ActiveRules with(List<Usage> counted) {
        return new ActiveRules(document, version, clock, scheduledSince, counted);
    }

    public ActiveRules later(long nanos) {
        return new ActiveRules(
                document,
                version,
                clock.plus(Math.max(0, Math.min(nanos, ExpiryClock.stepNanos(document)))),
                scheduledSince,
                usage);
    }

    /** Returns the value of {@link Group#renewedNanos} for a group that changes now. */
    public long renewal() {
        return document.shortestExpiry().isPresent() ? clock.nowNanos() : 0;
    }

    /** Returns whether a group is to lose its metrics now, or its push time if it has expired before. */
    public boolean isDue(Group group) {
        return isDue(group, SelectorMatcher.DIRECT);
    }

    public boolean isDue(Group group, SelectorMatcher matching) {
        long age = clock.ageNanos(group, document);
        if (!group.isExpired()
                && age < document.shortestExpiry().orElse(Duration.ZERO).toNanos()) {
            return false; // the usual case needs no match
        }
        return document.expiryOf(group.key(), matching)
                .filter(expiry -> age >= (group.isExpired() ? expiry.keepPushTime() : expiry.after()).toNanos())
                .isPresent();
    }

    /** Returns the time until {@link #isDue} if the group is not pushed; empty if it never expires. */
    public Optional<Duration> untilDue(Group group) {
        return document.expiryOf(group.key())
                .map(expiry -> (group.isExpired() ? expiry.keepPushTime() : expiry.after())
                        .minusNanos(clock.ageNanos(group, document)))
                .map(left -> left.isNegative() ? Duration.ZERO : left);
    }

    /** Returns the test whether a series of a family is due, by its own reading of the clock. */
    public LongPredicate isDue(GroupFamily family, Duration after) {
        // The push may have come at the very end of the step after its reading.
        long latestDue = clock.nowNanos() - ExpiryClock.stepNanos(document) - after.toNanos();
        long ofFamily = clock.readingOf(family);
        return renewedNanos -> Math.max(ofFamily, renewedNanos) <= latestDue;
    }

    /** Returns the state after a change in the size of a group. */
    public ActiveRules counting(GroupingKey key, Usage change, SelectorMatcher matching) {
        return document.hasLimits() ? with(counting(document.list(), usage, key, change, matching)) : this;
    }

    /** Returns the usage after a change in the size of a group. It changes only for these rules, which are the first ones. */
    static List<Usage> counting(
            List<Rule> rules, List<Usage> usage, GroupingKey key, Usage change, SelectorMatcher matching) {
        List<Usage> next = new ArrayList<>(usage);
        for (int i = 0; i < rules.size(); i++) {
            if (rules.get(i).hasLimits() && matching.matches(rules.get(i).selector(), key)) {
                next.set(i, next.get(i).plus(change));
            }
        }
        return next;
    }

    /** Returns the refusal for the first number that has grown beyond its limit; null if there is none. */
    public @Nullable Refusal excess(ActiveRules before, LongSupplier seriesOfGroup) {
        for (int i = 0; i < usage.size(); i++) {
            StoreLimits limits = document.list().get(i).limits();
            Usage old = before.usage.get(i);
            Usage now = usage.get(i);
            if (now.series > limits.series() && now.series > old.series) {
                return new Refusal(
                        seriesOfGroup.getAsLong() > limits.series()
                                ? Outcome.Cause.TOO_LARGE
                                : Outcome.Cause.RULE_LIMIT,
                        name(i) + " has max_series: " + limits.series() + "; its groups have " + old.series
                                + " and would have " + now.series
                                + ". Store fewer series, or raise the limit");
            }
            if (now.groups > limits.groups() && now.groups > old.groups) {
                return new Refusal(
                        Outcome.Cause.RULE_LIMIT,
                        name(i) + " has max_groups: " + limits.groups() + "; it matches " + old.groups
                                + " already. Delete groups, or raise the limit");
            }
        }
        return null;
    }

    private String name(int position) {
        return "rule " + (position + 1) + " " + document.list().get(position).selector();
    }

    /** Returns the part of the rules in the state hash; 0 if there never were any. */
    public long hash() {
        long hash = Hash64.mix(Hash64.mix(Hash64.mix(document.hash(), version), clock.startNanos()), clock.nowNanos());
        for (long since : scheduledSince) {
            hash = Hash64.mix(hash, since);
        }
        return version == 0 ? 0 : hash;
    }
}
