package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorIndex;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The parsed rules document. The Raft log stores the parsed form, so that replicas do not depend on a YAML parser.
 * Immutable.
 *
 * <p>Each setting of a group comes from the first matching rule that sets it. The limits of all matching rules apply.
 */
public final class Rules {
    public static final Rules NONE = new Rules("rules: []\n", List.of(), List.of());

    /**
     * The maximum grouping key size if the rules contain patterns, because every push is matched in time proportional
     * to its label values. Part of the log format.
     */
    private static final int MATCHED_KEY_BYTES_MAX = 4096;

    /**
     * The default last-value metrics: host counters, which started long before the process that reports them. Part of
     * the log format.
     */
    private static final List<String> DEFAULT_LAST_VALUE_METRICS = List.of("system_*");

    private final String text;
    private final List<Rule> rules;
    private final List<Grant> access;
    private final SelectorIndex index;
    private final BitSet allRules = new BitSet();
    private final long hash;
    private final int programSize;
    private final Optional<Duration> shortestExpiry;
    private final boolean expiresSeries;
    private final boolean hasAggregation;
    private final boolean hasLimits;
    private final boolean recordsRuns;
    private final Set<String> cronScheduledJobs;
    private final Set<String> expectedJobs;

    /**
     * Creates a rules document.
     *
     * @param text the source text as the operator wrote it
     * @param access the grants, or an empty list if access is unrestricted
     */
    public Rules(String text, List<Rule> rules, List<Grant> access) {
        this.text = text;
        this.rules = List.copyOf(rules);
        this.access = List.copyOf(access);
        this.index =
                SelectorIndex.forCandidates(rules.stream().map(Rule::selector).toList());
        this.allRules.set(0, rules.size());
        this.hash = Hash64.of(text);
        this.programSize = selectors().mapToInt(GroupSelector::programSize).sum();
        this.shortestExpiry = rules.stream()
                .flatMap(rule ->
                        Stream.concat(rule.expiry().map(Rule.Expiry::ttl).stream(), rule.seriesExpiry().stream()))
                .filter(ttl -> !ttl.isZero())
                .min(Comparator.naturalOrder());
        this.expiresSeries =
                rules.stream().flatMap(rule -> rule.seriesExpiry().stream()).anyMatch(ttl -> !ttl.isZero());
        this.hasAggregation =
                rules.stream().flatMap(rule -> rule.aggregation().stream()).anyMatch(Aggregation::isEnabled);
        this.hasLimits = rules.stream().anyMatch(Rule::hasLimits);
        this.recordsRuns = rules.stream()
                .anyMatch(rule ->
                        rule.failedWhen().isPresent() || rule.eachGroup().isPresent());
        this.expectedJobs = Collections.unmodifiableSet(new TreeSet<>(
                rules.stream().flatMap(rule -> rule.expectedJob().stream()).toList()));
        this.cronScheduledJobs = Collections.unmodifiableSet(new TreeSet<>(
                rules.stream().flatMap(rule -> rule.cronScheduledJob().stream()).toList()));
    }

    public String text() {
        return text;
    }

    public List<Rule> list() {
        return rules;
    }

    public List<Grant> access() {
        return access;
    }

    /** Returns whether there is an access section that denies anything to an anonymous client. */
    public boolean restrictsAccess() {
        return !access.isEmpty() && !Permissions.of(this, List.of()).isAllowedForAll(Permission.ADMIN);
    }

    public Stream<GroupSelector> selectors() {
        return Stream.concat(rules.stream().map(Rule::selector), access.stream().map(Grant::selector));
    }

    /** Returns the total number of compiled instructions in all regular expressions. */
    public int programSize() {
        return programSize;
    }

    /** Returns the shortest TTL of any group or series, or empty if nothing expires. */
    public Optional<Duration> shortestExpiry() {
        return shortestExpiry;
    }

    /** Returns whether any rule expires individual series. */
    public boolean expiresSeries() {
        return expiresSeries;
    }

    /** Returns whether any rule aggregates pushes. */
    public boolean hasAggregation() {
        return hasAggregation;
    }

    public boolean hasLimits() {
        return hasLimits;
    }

    /** Returns whether any rule sets {@code failed_when} or {@code each_group}, which require runs to be recorded. */
    public boolean recordsRuns() {
        return recordsRuns;
    }

    /** Returns the jobs that must run even if they have no groups. See {@link Rule#expectedJob}. */
    public Set<String> expectedJobs() {
        return expectedJobs;
    }

    /** Returns the jobs that a rule with a cron schedule names exactly. See {@link Rule#cronScheduledJob}. */
    public Set<String> cronScheduledJobs() {
        return cronScheduledJobs;
    }

    public List<FailureCondition> failureConditionsOf(GroupingKey key, SelectorMatcher matcher) {
        return recordsRuns ? findSetting(key, Rule::failedWhen, matcher).orElse(List.of()) : List.of();
    }

    public boolean isEvaluatedPerGroup(GroupingKey key, SelectorMatcher matcher) {
        return recordsRuns && findSetting(key, Rule::eachGroup, matcher).orElse(false);
    }

    public Optional<Rule.Expiry> expiryOf(GroupingKey key) {
        return expiryOf(key, SelectorMatcher.DIRECT);
    }

    public Optional<Rule.Expiry> expiryOf(GroupingKey key, SelectorMatcher matcher) {
        return findSetting(key, Rule::expiry, matcher)
                .filter(expiry -> !expiry.ttl().isZero());
    }

    public Optional<Duration> seriesExpiryOf(GroupingKey key, SelectorMatcher matcher) {
        return expiresSeries
                ? findSetting(key, Rule::seriesExpiry, matcher).filter(ttl -> !ttl.isZero())
                : Optional.empty();
    }

    public Optional<Aggregation> aggregationOf(GroupingKey key) {
        return aggregationOf(key, SelectorMatcher.DIRECT);
    }

    public Optional<Aggregation> aggregationOf(GroupingKey key, SelectorMatcher matcher) {
        return hasAggregation
                ? findSetting(key, Rule::aggregation, matcher).filter(Aggregation::isEnabled)
                : Optional.empty();
    }

    /**
     * Returns the names of the grouping labels for a job's OTLP exports. Rules are matched against the job label only,
     * because the other labels depend on the result.
     */
    public List<String> resourceLabelsOf(String job, SelectorMatcher matcher) {
        return findSetting(GroupingKey.ofJob(job), Rule::resourceLabels, matcher)
                .orElse(List.of());
    }

    public LastValueMetrics lastValueMetricsOf(GroupingKey key, SelectorMatcher matcher) {
        return findSetting(key, Rule::levels, matcher)
                .map(names -> new LastValueMetrics(names, false))
                .orElse(new LastValueMetrics(DEFAULT_LAST_VALUE_METRICS, true));
    }

    /** Returns whether any rule sums gauges. */
    public boolean sumsGauges() {
        return rules.stream().flatMap(rule -> rule.aggregation().stream()).anyMatch(Aggregation::sumsGauges);
    }

    /** Returns the indexes of all rules that match a group. The state machine must not call this method. */
    public BitSet findMatchingRules(GroupingKey key) {
        return index.findMatches(key);
    }

    /** Returns the index of the rule that determines a setting for a group, or -1 if no matching rule sets it. */
    public int findRuleIndex(GroupingKey key, Function<Rule, ? extends Optional<?>> setting) {
        return findRuleIndex(key, setting, SelectorMatcher.DIRECT);
    }

    private int findRuleIndex(GroupingKey key, Function<Rule, ? extends Optional<?>> setting, SelectorMatcher matcher) {
        // The work that the state machine counts is part of the log format, and includes the rules that do not match.
        BitSet candidates =
                matcher.equals(SelectorMatcher.DIRECT) && !rules.isEmpty() ? index.findCandidates(key) : allRules;
        for (int i = candidates.nextSetBit(0); i >= 0; i = candidates.nextSetBit(i + 1)) {
            if (setting.apply(rules.get(i)).isPresent()
                    && matcher.matches(rules.get(i).selector(), key)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns a group's setting from the first matching rule that sets it. */
    public <T> Optional<T> findSetting(GroupingKey key, Function<Rule, Optional<T>> setting, SelectorMatcher matcher) {
        int position = findRuleIndex(key, setting, matcher);
        return position < 0 ? Optional.empty() : setting.apply(rules.get(position));
    }

    public boolean hasLimitsFor(GroupingKey key, SelectorMatcher matcher) {
        return rules.stream().anyMatch(rule -> rule.hasLimits() && matcher.matches(rule.selector(), key));
    }

    /** Returns an error message if the grouping key is too long to match against the rules' regular expressions. */
    public Optional<String> checkKeyLength(GroupingKey key) {
        return programSize > 0 && key.encoded().length > MATCHED_KEY_BYTES_MAX
                ? Optional.of("the grouping key has " + key.encoded().length + " bytes; the limit is "
                        + MATCHED_KEY_BYTES_MAX + " while the rules have regular expressions")
                : Optional.empty();
    }

    public long hash() {
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Rules that
                && text.equals(that.text)
                && rules.equals(that.rules)
                && access.equals(that.access);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return rules + " " + access;
    }

    /**
     * Returns the indexes of the rules that schedule the job by its exact name, excluding rules that an earlier rule
     * overrides.
     */
    public List<Integer> findScheduleRuleIndexes(String job) {
        return IntStream.range(0, rules.size())
                .filter(i -> rules.get(i).expectedJob().equals(Optional.of(job)))
                .filter(i -> {
                    GroupSelector selector = rules.get(i).selector();
                    return !selector.matches(selector.commonKey())
                            || findRuleIndex(selector.commonKey(), Rule::schedule) == i;
                })
                .boxed()
                .toList();
    }
}
