package dev.quorumgate.state.rules;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorIndex;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The parsed rules document. The Raft log stores the parsed form, so that replicas do not depend on a YAML parser.
 * Immutable.
 *
 * <p>Each setting of a group comes from the first matching rule that sets it. Each alert label counts as a
 * setting. The limits of all matching rules apply.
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
    private final SourceLines lines;
    private final SelectorIndex index;
    private final Map<String, SelectorIndex> grantsByUser = new HashMap<>();
    private final long hash;
    private final int programSize;
    private final Optional<Duration> shortestExpiry;
    private final boolean expiresSeries;
    private final boolean hasAggregation;
    private final boolean sumsGauges;
    private final boolean inheritsKeepPushTime;
    private final List<Integer> limitedRules;
    private final boolean recordsRuns;
    private final Map<String, List<Integer>> rulesByExpectedJob = new LinkedHashMap<>();
    private final Map<ListedJob, Integer> listedJobs = new LinkedHashMap<>();

    /** A job that a rule expects through a list of names. */
    public record ListedJob(int ruleIndex, String job) {}

    /**
     * A rule's schedule for one job, which must run even if it has no groups.
     *
     * @param selector the rule's selector, narrowed to that job
     */
    public record Expectation(int ruleIndex, GroupSelector selector) {}

    public Rules(String text, List<Rule> rules, List<Grant> access) {
        this(text, rules, access, SourceLines.UNKNOWN);
    }

    /**
     * Creates a rules document.
     *
     * @param text the source text as the operator wrote it
     * @param access the grants, or an empty list if access is unrestricted
     */
    public Rules(String text, List<Rule> rules, List<Grant> access, SourceLines lines) {
        this.text = text;
        this.rules = List.copyOf(rules);
        this.access = List.copyOf(access);
        this.lines = lines;
        this.index = new SelectorIndex(rules.stream().map(Rule::selector).toList());
        indexGrants();
        this.hash = Hash64.of(text);
        this.programSize = selectors().mapToInt(GroupSelector::programSize).sum();
        this.shortestExpiry = rules.stream()
                .flatMap(rule -> Stream.concat(rule.expireAfter().stream(), rule.seriesExpiry().stream()))
                .filter(ttl -> !ttl.isZero())
                .min(Comparator.naturalOrder());
        this.expiresSeries =
                rules.stream().flatMap(rule -> rule.seriesExpiry().stream()).anyMatch(ttl -> !ttl.isZero());
        this.hasAggregation =
                rules.stream().flatMap(rule -> rule.aggregation().stream()).anyMatch(Aggregation::isEnabled);
        this.sumsGauges =
                rules.stream().flatMap(rule -> rule.aggregation().stream()).anyMatch(Aggregation::sumsGauges);
        this.inheritsKeepPushTime = rules.stream()
                .anyMatch(rule ->
                        rule.expireAfter().isPresent() != rule.keepPushTime().isPresent());
        this.limitedRules = IntStream.range(0, rules.size())
                .filter(i -> rules.get(i).hasLimits())
                .boxed()
                .toList();
        this.recordsRuns = rules.stream()
                .anyMatch(rule ->
                        rule.failedWhen().isPresent() || rule.eachGroup().isPresent());
        for (int i = 0; i < rules.size(); i++) {
            for (String job : rules.get(i).expectedJobs()) {
                rulesByExpectedJob
                        .computeIfAbsent(job, any -> new ArrayList<>(1))
                        .add(i);
                if (rules.get(i).selector().exactJobName().isEmpty()) {
                    listedJobs.put(new ListedJob(i, job), listedJobs.size());
                }
            }
        }
    }

    private void indexGrants() {
        List<GroupSelector> selectors = access.stream().map(Grant::selector).toList();
        IntStream.range(0, access.size())
                .boxed()
                .collect(Collectors.groupingBy(i -> access.get(i).user()))
                .forEach((user, positions) -> grantsByUser.put(
                        user,
                        new SelectorIndex(
                                selectors,
                                positions.stream().mapToInt(Integer::intValue).toArray())));
    }

    public String text() {
        return text;
    }

    public SourceLines lines() {
        return lines;
    }

    /** Returns the index of the rules' selectors. */
    public SelectorIndex index() {
        return index;
    }

    /** Returns the index of the grants that name a user, whose positions refer to {@link #access}. */
    public Optional<SelectorIndex> grantsOf(String user) {
        return Optional.ofNullable(grantsByUser.get(user));
    }

    /** Returns whether clients without credentials have a grant of their own. */
    public boolean admitsAnonymousClients() {
        return grantsByUser.containsKey(Grant.ANONYMOUS);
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
        return !limitedRules.isEmpty();
    }

    /** Returns the indexes of the rules that have limits. */
    public List<Integer> limitedRules() {
        return limitedRules;
    }

    /** Returns whether any rule sets {@code failed_when} or {@code each_group}, which require runs to be recorded. */
    public boolean recordsRuns() {
        return recordsRuns;
    }

    /** Returns the jobs that must run even if they have no groups. See {@link Rule#expectedJobs}. */
    public Set<String> expectedJobs() {
        return Collections.unmodifiableSet(rulesByExpectedJob.keySet());
    }

    /** Returns the jobs of all lists in document order, each with its position. */
    public Map<ListedJob, Integer> listedJobs() {
        return Collections.unmodifiableMap(listedJobs);
    }

    /** Returns the rules that expect a job, even if an earlier rule overrides their schedule. */
    public Stream<Rule> findRulesNaming(String job) {
        return rulesByExpectedJob.getOrDefault(job, List.of()).stream().map(rules::get);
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
        int position = findRuleIndex(key, Rule::expireAfter, matcher);
        Duration ttl =
                position < 0 ? Duration.ZERO : rules.get(position).expireAfter().orElseThrow();
        if (ttl.isZero()) {
            return Optional.empty();
        }
        // Documents of older log formats always set both keys, and a second search would count more work.
        Optional<Duration> keepPushTime = inheritsKeepPushTime
                ? findSetting(key, Rule::keepPushTime, matcher)
                : rules.get(position).keepPushTime();
        return Optional.of(new Rule.Expiry(ttl, keepPushTime.orElseGet(() -> Rule.Expiry.defaultKeepPushTime(ttl))));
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
        return sumsGauges;
    }

    /** Returns a group's alert labels, sorted by name. Each comes from the first matching rule that sets it. */
    public List<Label> labelsOf(GroupingKey key) {
        Map<String, Label> labels = new TreeMap<>();
        for (int i : index.findCandidates(key.labels())) {
            Rule rule = rules.get(i);
            if (rule.labels().isPresent() && rule.selector().matches(key)) {
                rule.labels().get().forEach(label -> labels.putIfAbsent(label.name(), label));
            }
        }
        return List.copyOf(labels.values());
    }

    /** Returns the index of the rule that determines a setting for a group, or -1 if no matching rule sets it. */
    public int findRuleIndex(GroupingKey key, Function<Rule, ? extends Optional<?>> setting) {
        return findRuleIndex(key, setting, SelectorMatcher.DIRECT);
    }

    private int findRuleIndex(GroupingKey key, Function<Rule, ? extends Optional<?>> setting, SelectorMatcher matcher) {
        for (int i : matcher.findCandidates(index, key)) {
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
        return hasLimits() && findRuleIndex(key, rule -> Optional.of(rule).filter(Rule::hasLimits), matcher) >= 0;
    }

    /** Returns an error message if the grouping key is too long to match against the rules' regular expressions. */
    public Optional<Reason> checkKeyLength(GroupingKey key) {
        return programSize > 0 && key.encoded().length > MATCHED_KEY_BYTES_MAX
                ? Optional.of(Reason.of(
                        "the grouping key has %s bytes; the limit is %s while the rules have regular expressions",
                        key.encoded().length, MATCHED_KEY_BYTES_MAX))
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

    /** Removes the rules that match a group from a collection of rule indexes, and returns whether it had any. */
    public boolean removeMatching(Collection<Integer> ruleIndexes, GroupingKey key) {
        int size = ruleIndexes.size();
        if (size > 0) {
            IntStream.of(index.findMatches(key)).forEach(ruleIndexes::remove);
        }
        return ruleIndexes.size() < size;
    }

    /** Returns whether no rule except the given one expects a job. */
    public boolean isExpectedOnlyBy(String job, int ruleIndex) {
        List<Integer> naming = rulesByExpectedJob.getOrDefault(job, List.of());
        return naming.isEmpty()
                || naming.equals(List.of(ruleIndex))
                || findExpectations(job).stream().allMatch(expectation -> expectation.ruleIndex == ruleIndex);
    }

    /** Returns the schedules that expect a job, except those that an earlier rule overrides. */
    public List<Expectation> findExpectations(String job) {
        List<Expectation> expectations = new ArrayList<>();
        for (int i : rulesByExpectedJob.getOrDefault(job, List.of())) {
            GroupSelector selector = rules.get(i).selector().narrowToJob(job);
            GroupingKey key = selector.commonKey();
            if (!selector.matches(key) || findRuleIndex(key, Rule::schedule) == i) {
                expectations.add(new Expectation(i, selector));
            }
        }
        return expectations;
    }
}
