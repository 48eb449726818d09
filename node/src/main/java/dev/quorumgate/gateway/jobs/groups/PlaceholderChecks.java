package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Placeholders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates a placeholder check for each schedule that names a job but matches no group. The placeholder keeps the last
 * run time of deleted groups.
 *
 * @param trashed returns the job's groups that are only in the trash
 */
public record PlaceholderChecks(JobSnapshot job, JobGroups groups, Supplier<List<GroupRuns>> trashed) {
    public List<Check> create() {
        List<Rules.Expectation> expectingRules = job.rules().findExpectations(job.name());
        Optional<Job.DeclaredSettings> pingSettings =
                job.jobWideSettings().filter(settings -> settings.settings().expectsRuns());
        Collection<Rules.Expectation> unmet = findUnmet(expectingRules);
        if (unmet.isEmpty() && pingSettings.isEmpty()) {
            return List.of();
        }
        boolean hasNoCheck = checks().noneMatch(Check::exists);
        long jobLastRunNanos = TimeUnit.SECONDS.toNanos(
                job.history().map(PushHistory::lastPushSeconds).orElse(0L));
        boolean coversJob = hasNoCheck && expectingRules.size() == 1;
        Map<Integer, Long> lastRunByRule = unmet.isEmpty() || coversJob ? Map.of() : findLastRunsByRule();
        List<Check> placeholders = new ArrayList<>();
        for (Rules.Expectation rule : unmet) {
            placeholders.add(create(
                    rule.selector().commonKey(),
                    job.policies().policyOf(rule),
                    Optional.empty(),
                    coversJob ? jobLastRunNanos : lastRunByRule.getOrDefault(rule.ruleIndex(), 0L)));
        }
        pingSettings
                .filter(any -> hasNoCheck
                        && checks().allMatch(check -> check.pingSettings().isPresent()))
                .map(settings -> create(
                        settings.key(),
                        job.policies().policyOf(settings.key(), settings.settings()),
                        pingSettings,
                        jobLastRunNanos))
                .filter(check -> check.policy().scheduleOrigin() == Job.Origin.PING)
                .ifPresent(placeholders::add);
        return placeholders;
    }

    /** Returns the rules that match no group of an existing check. */
    private Collection<Rules.Expectation> findUnmet(List<Rules.Expectation> expectingRules) {
        Map<Integer, Rules.Expectation> unmet = new LinkedHashMap<>();
        expectingRules.forEach(rule -> unmet.put(rule.ruleIndex(), rule));
        Map<Integer, Boolean> exists = new HashMap<>();
        groups.stream()
                .takeWhile(any -> !unmet.isEmpty())
                .filter(group -> !group.isDeleted()
                        || exists.computeIfAbsent(
                                groups.checkOf(group), number -> toCheck(number).exists()))
                .forEach(group -> job.rules().removeMatching(unmet.keySet(), group.key()));
        return unmet.values();
    }

    private Stream<Check> checks() {
        return IntStream.range(0, groups.checkCount()).mapToObj(this::toCheck);
    }

    private Check toCheck(int number) {
        return groups.toCheck(number, job, Set.of());
    }

    private Map<Integer, Long> findLastRunsByRule() {
        Map<Integer, Long> lastRuns = new HashMap<>();
        Stream.concat(trashed.get().stream(), groups.stream())
                .forEach(each -> IntStream.of(job.rules().index().findMatches(each.key()))
                        .forEach(rule -> lastRuns.merge(rule, each.group().lastRunNanos(), Math::max)));
        return lastRuns;
    }

    private Check create(
            GroupingKey key, JobPolicy policy, Optional<Job.DeclaredSettings> pingSettings, long lastRunNanos) {
        Group group = Placeholders.forExpectedGroup(key, lastRunNanos);
        return new Check(
                CheckKey.of(key, policy),
                policy,
                pingSettings,
                List.of(new GroupRuns(group, GroupRuns.Presence.AWAITED, GroupPolicy.of(group, job.policies()))));
    }
}
