package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Creates {@link JobPolicy} instances from the active rules. Equal policies are created only once, because parsing a
 * schedule is slow. Not thread-safe.
 */
final class JobPolicyFactory {
    private final ActiveRules active;
    private final boolean judgesAny;
    private final Map<List<?>, JobPolicy> policies = new HashMap<>();

    JobPolicyFactory(ActiveRules active) {
        this.active = active;
        this.judgesAny = document().recordsRuns()
                || document().list().stream()
                        .flatMap(rule -> Stream.of(
                                rule.timing(),
                                rule.grace(),
                                rule.maxDuration(),
                                rule.failAfter(),
                                rule.lastSuccess(),
                                rule.runLabels()))
                        .anyMatch(Optional::isPresent);
    }

    Rules document() {
        return active.document();
    }

    /** Returns whether any rule has a job monitoring setting, such as a schedule or failure condition. */
    boolean judgesAny() {
        return judgesAny;
    }

    long version() {
        return active.version();
    }

    <T> Optional<T> first(GroupingKey key, Function<Rule, Optional<T>> setting) {
        return judgesAny ? document().first(key, setting, SelectorMatcher.DIRECT) : Optional.empty();
    }

    /** Returns a group's policy from the rules and the group's pings, ignoring the other groups of its check. */
    JobPolicy policyOf(Group group) {
        return !judgesAny && group.runs().stated().isEmpty()
                ? JobPolicy.NONE
                : policyOf(group.key(), JobSettings.NONE.with(group.runs().settings()));
    }

    JobPolicy policyOf(GroupingKey key, JobSettings ofPings) {
        return policyOf(key, document().positionOf(key, Rule::timing), ofPings);
    }

    private JobPolicy policyOf(GroupingKey key, int position, JobSettings ofPings) {
        JobPolicy.Plan plan = position < 0
                ? new JobPolicy.Plan(ofPings.timing(), Optional.empty(), 0)
                : new JobPolicy.Plan(
                        document().list().get(position).timing(),
                        Optional.of(position + 1),
                        active.scheduledSince().isEmpty()
                                ? 0
                                : TimeUnit.NANOSECONDS.toSeconds(
                                        active.scheduledSince().get(position)));
        JobSettings ofRules = new JobSettings(
                false,
                plan.timing().filter(any -> position >= 0),
                first(key, Rule::grace),
                first(key, Rule::maxDuration),
                first(key, Rule::failAfter),
                first(key, Rule::runLabels));
        boolean eachGroup = first(key, Rule::eachGroup).orElse(false);
        return policies.computeIfAbsent(
                List.of(position, ofRules, ofPings, eachGroup), any -> JobPolicy.of(plan, ofRules, ofPings, eachGroup));
    }

    /** A rule that names a job exactly, and so expects the job to run even if it has no groups. */
    record Naming(GroupSelector selector, JobPolicy policy) {}

    /** Returns the rules that expect the job by its exact name, except rules that an earlier rule overrides. */
    List<Naming> naming(String job) {
        if (!document().expectedJobs().contains(job)) {
            return List.of();
        }
        return document().positionsExpecting(job).stream()
                .map(position -> {
                    GroupSelector selector = document().list().get(position).selector();
                    return new Naming(selector, policyOf(selector.commonKey(), position, JobSettings.NONE));
                })
                .toList();
    }
}
