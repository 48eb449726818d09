package dev.quorumgate.state.view;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules in effect in a view, with the state needed to enforce them.
 *
 * @param version the number of rule changes, or 0 if the cluster never had rules
 * @param scheduledSince when each rule's schedule took effect, in Unix nanoseconds, or empty if no rule has a schedule.
 *     From log format 13 on, the times of the {@linkplain Rules#listedJobs listed jobs} follow
 * @param usage the usage of each rule in order, or zero for a rule without limits. Derived data, excluded from the
 *     state hash
 * @param hash the rules' contribution to the state hash, or 0 if the cluster never had rules. Derived data, which every
 *     log entry needs
 */
public record ActiveRules(
        Rules document, long version, ExpiryClock clock, List<Long> scheduledSince, List<Usage> usage, long hash) {
    static final ActiveRules NONE = new ActiveRules(Rules.NONE, 0, ExpiryClock.NOT_STARTED, List.of(), List.of());

    public ActiveRules(Rules document, long version, ExpiryClock clock, List<Long> scheduledSince, List<Usage> usage) {
        this(document, version, clock, scheduledSince, usage, computeHash(document, version, clock, scheduledSince));
    }

    /** The number of groups and series that count against a rule's limits. */
    public record Usage(long groups, long series) {
        public Usage plus(Usage other) {
            return new Usage(groups + other.groups, series + other.series);
        }
    }

    public static List<Usage> zeroUsage(Rules document) {
        return Collections.nCopies(document.list().size(), new Usage(0, 0));
    }

    /**
     * Returns the next version of the rules, with zero usage until the groups have been counted.
     *
     * @param includesIntervals true to record start times for interval schedules as well as cron schedules
     * @param includesListedJobs true to record a start time for each job of a list
     */
    public ActiveRules withDocument(Rules next, long timeNanos, boolean includesIntervals, boolean includesListedJobs) {
        boolean startsExpiry =
                document.shortestExpiry().isEmpty() && next.shortestExpiry().isPresent();
        return new ActiveRules(
                next,
                version + 1,
                startsExpiry ? clock.restartAt(timeNanos) : clock,
                computeScheduleStarts(next, timeNanos, includesIntervals, includesListedJobs),
                zeroUsage(next));
    }

    /**
     * Returns when each new rule's schedule took effect. An unchanged schedule keeps its start time, so that frequent
     * edits to other rules, or to other names of its list, cannot hide a job that has never run.
     */
    private List<Long> computeScheduleStarts(
            Rules next, long timeNanos, boolean includesIntervals, boolean includesListedJobs) {
        if (next.list().stream()
                .noneMatch(rule -> rule.schedule()
                        .filter(schedule -> includesIntervals || schedule.hasCron())
                        .isPresent())) {
            return List.of();
        }
        Map<List<?>, Long> previousStarts = new HashMap<>();
        for (int i = 0; i < document.list().size() && !scheduledSince.isEmpty(); i++) {
            Rule rule = document.list().get(i);
            previousStarts.putIfAbsent(List.of(rule.selector(), rule.schedule()), scheduledSince.get(i));
        }
        Stream<List<?>> schedules = next.list().stream().map(rule -> List.of(rule.selector(), rule.schedule()));
        if (includesListedJobs) {
            for (Rules.ListedJob listed : document.listedJobs().keySet()) {
                if (!scheduledSince.isEmpty()) {
                    previousStarts.putIfAbsent(
                            scheduleOf(listed, document), scheduledSinceOf(listed.ruleIndex(), listed.job()));
                }
            }
            schedules = Stream.concat(
                    schedules, next.listedJobs().keySet().stream().map(listed -> scheduleOf(listed, next)));
        }
        return schedules
                .map(schedule -> previousStarts.getOrDefault(schedule, timeNanos))
                .toList();
    }

    private static List<?> scheduleOf(Rules.ListedJob listed, Rules rules) {
        Rule rule = rules.list().get(listed.ruleIndex());
        return List.of(rule.selector().narrowToJob(listed.job()), rule.schedule());
    }

    /** Returns when a rule's schedule took effect for a job, in Unix nanoseconds, or 0 if that is unknown. */
    public long scheduledSinceOf(int ruleIndex, String job) {
        int ruleCount = document.list().size();
        Integer listed = scheduledSince.size() > ruleCount
                ? document.listedJobs().get(new Rules.ListedJob(ruleIndex, job))
                : null;
        return scheduledSince.isEmpty() ? 0 : scheduledSince.get(listed == null ? ruleIndex : ruleCount + listed);
    }

    public ActiveRules with(List<Usage> counted) {
        return new ActiveRules(document, version, clock, scheduledSince, counted, hash);
    }

    public ActiveRules advanceClock(long nanos) {
        return new ActiveRules(
                document,
                version,
                clock.plus(Math.max(0, Math.min(nanos, ExpiryClock.maxTickNanos(document)))),
                scheduledSince,
                usage);
    }

    /** Returns the value of {@link Group#renewedNanos} for a group that changes now. */
    public long renewalTimeNanos() {
        return document.shortestExpiry().isPresent() ? clock.nowNanos() : 0;
    }

    /**
     * Returns whether a group's metrics are due to expire or, for an expired group, whether its push time is due for
     * removal.
     */
    public boolean isExpiryDue(Group group) {
        return isExpiryDue(group, SelectorMatcher.DIRECT);
    }

    public boolean isExpiryDue(Group group, SelectorMatcher matcher) {
        long age = clock.ageNanos(group, document);
        if (!group.isExpired()
                && age < document.shortestExpiry().orElse(Duration.ZERO).toNanos()) {
            return false; // the common case needs no selector matching
        }
        return document.expiryOf(group.key(), matcher)
                .filter(expiry -> age >= (group.isExpired() ? expiry.keepPushTime() : expiry.ttl()).toNanos())
                .isPresent();
    }

    /**
     * Returns the time until {@link #isExpiryDue(Group)} becomes true without another push, or empty if the group never
     * expires.
     */
    public Optional<Duration> timeUntilExpiry(Group group) {
        return document.expiryOf(group.key())
                .map(expiry -> (group.isExpired() ? expiry.keepPushTime() : expiry.ttl())
                        .minusNanos(clock.ageNanos(group, document)))
                .map(remaining -> remaining.isNegative() ? Duration.ZERO : remaining);
    }

    /**
     * Returns a predicate that takes the renewal time of a series in the family, and tests whether the series is due to
     * expire.
     */
    public LongPredicate seriesExpiryPredicate(GroupFamily family, Duration ttl) {
        // The push may have arrived up to one clock tick after its recorded time.
        long latestDue = clock.nowNanos() - ExpiryClock.maxTickNanos(document) - ttl.toNanos();
        long familyRenewedNanos = clock.renewalTimeOf(family);
        return renewedNanos -> Math.max(familyRenewedNanos, renewedNanos) <= latestDue;
    }

    /** Returns a copy whose usage reflects a change in a group's size. */
    public ActiveRules withUsageChange(GroupingKey key, Usage change, SelectorMatcher matcher) {
        return document.hasLimits()
                ? with(applyUsageChange(document, usage.size(), usage, key, change, matcher))
                : this;
    }

    /**
     * Returns the usage after a change in a group's size. Only the first {@code ruleCount} rules are updated.
     */
    static List<Usage> applyUsageChange(
            Rules document, int ruleCount, List<Usage> usage, GroupingKey key, Usage change, SelectorMatcher matcher) {
        Usage[] next = null;
        for (int i : matcher.findCandidates(document.index(), key)) {
            Rule rule = document.list().get(i);
            if (i < ruleCount && rule.hasLimits() && matcher.matches(rule.selector(), key)) {
                next = next == null ? usage.toArray(Usage[]::new) : next;
                next[i] = next[i].plus(change);
            }
        }
        return next == null ? usage : Collections.unmodifiableList(Arrays.asList(next));
    }

    /**
     * Returns a refusal for the first group or series count that has grown beyond a rule's limit, or null if there is
     * none.
     *
     * @param namesFiles false to describe a rule as log formats before 14 do
     */
    @SuppressWarnings("ReferenceEquality") // most pushes change no usage
    public @Nullable Refusal checkLimits(ActiveRules before, LongSupplier seriesOfGroup, boolean namesFiles) {
        for (int i : usage == before.usage ? List.<Integer>of() : document.limitedRules()) {
            StoreLimits limits = document.list().get(i).limits();
            Usage old = before.usage.get(i);
            Usage current = usage.get(i);
            if (current.series > limits.series() && current.series > old.series) {
                return new Refusal(
                        seriesOfGroup.getAsLong() > limits.series()
                                ? Outcome.Cause.TOO_LARGE
                                : Outcome.Cause.RULE_LIMIT,
                        Reason.of(
                                "%s has max_series: %s%s. Store fewer series, or raise the limit",
                                describeRule(i, namesFiles),
                                limits.series(),
                                aboutRule(
                                        i,
                                        "; its groups have " + old.series + " and would have " + current.series,
                                        "")));
            }
            if (current.groups > limits.groups() && current.groups > old.groups) {
                return new Refusal(
                        Outcome.Cause.RULE_LIMIT,
                        Reason.of(
                                "%s has max_groups: %s%s. Delete groups, or raise the limit",
                                describeRule(i, namesFiles),
                                limits.groups(),
                                aboutRule(i, "; it matches " + old.groups + " already", "")));
            }
        }
        return null;
    }

    private Reason describeRule(int position, boolean namesFiles) {
        GroupSelector selector = document.list().get(position).selector();
        String rule = namesFiles ? document.lines().nameRule(position) : "rule " + (position + 1);
        return aboutRule(
                position,
                rule + " " + (namesFiles ? selector.toString() : selector.toUnescapedString()),
                "shared " + rule);
    }

    /** A rule's selector and usage reveal information about all groups that it matches. */
    private Reason aboutRule(int position, String text, String substitute) {
        return Reason.of(new Reason.Part(
                Reason.Audience.RULE, document.list().get(position).selector().toString(), text, substitute));
    }

    private static long computeHash(Rules document, long version, ExpiryClock clock, List<Long> scheduledSince) {
        long hash = Hash64.mix(Hash64.mix(Hash64.mix(document.hash(), version), clock.startNanos()), clock.nowNanos());
        for (long since : scheduledSince) {
            hash = Hash64.mix(hash, since);
        }
        return version == 0 ? 0 : hash;
    }
}
