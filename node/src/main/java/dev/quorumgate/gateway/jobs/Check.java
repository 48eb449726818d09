package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.runs.PingSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One separately monitored host, environment or shard of a job, made up of the groups that share a {@link CheckKey}.
 *
 * @param stated the settings sent with the check's pings, or else the job-wide settings
 * @param groups the check's groups, ordered by their latest report, oldest first
 */
record Check(CheckKey key, JobPolicy policy, Optional<Job.Description> stated, List<GroupRuns> groups) {
    /** Creates a check by merging its groups' ping settings over the job-wide settings stored by log format 8. */
    static Check of(CheckKey key, List<GroupRuns> groups, Optional<Job.Description> ofJob, JobPolicyFactory rules) {
        Optional<Job.Description> stated = ofJob;
        JobSettings settings = ofJob.map(Job.Description::settings).orElse(JobSettings.NONE);
        JobSettings previous = null;
        for (GroupRuns each : stating(groups)) {
            if (Objects.equals(each.facts().stated(), previous)) {
                continue;
            }
            previous = each.facts().stated();
            PingSettings sent = each.group().runs().stated().orElseThrow();
JobSettings next = settings.with(sent.settings());
            if (!next.equals(settings)) {
                settings = next;
                stated = next.equals(JobSettings.NONE)
                        ? Optional.empty()
                        : Optional.of(new Job.Description(next, each.key(), sent.source(), sent.sinceNanos()));
            }
        }
        List<GroupRuns> sorted = new ArrayList<>(groups);
        sorted.sort(GroupRuns.OLDEST_FIRST);
        GroupRuns latest = sorted.get(sorted.size() - 1);
        JobPolicy own = latest.facts().policy();
        return new Check(
                key,
                Objects.equals(own.ofPings(), settings) ? own : rules.policyOf(latest.key(), settings),
                stated,
                sorted);
    }

    /** Returns the groups that have ping settings, ordered by when they last sent them, oldest first. */
    static List<GroupRuns> stating(List<GroupRuns> groups) {
        List<GroupRuns> stating = new ArrayList<>();
        for (GroupRuns each : groups) {
            if (each.group().runs().stated().isPresent()) {
                stating.add(each);
            }
        }
        stating.sort(Comparator.<GroupRuns>comparingLong(
                        each -> each.group().runs().stated().orElseThrow().latestNanos())
                .thenComparing(GroupRuns::key));
        return stating;
    }

    GroupRuns latest() {
        return groups.get(groups.size() - 1);
    }

    /**
     * Returns whether automatic grouping has merged several groups with generated names, such as pods, into this check.
     */
    boolean hasContainers() {
        return groups.size() > 1 && policy.isAutomatic();
    }

    boolean hasSeveralSuccessfulGroups() {
        int successful = 0;
        for (int i = 0; i < groups.size() && successful < 2; i++) {
            GroupRuns each = groups.get(i);
            successful += each.facts().isCalm() && each.group().lastRunNanos() != 0 ? 1 : 0;
        }
        return successful > 1;
    }

    Map<GroupingKey, Long> firstRuns() {
        return groups.stream()
                .collect(Collectors.toMap(GroupRuns::key, each -> GroupRuns.firstRunNanos(each.group()), Math::max));
    }

    boolean has(GroupRuns.Presence presence) {
        return groups.stream().anyMatch(each -> each.presence() == presence);
    }

    /**
     * Returns whether the check is still monitored, which can end when its groups are deleted. The runs of a deleted
     * check may still count for other checks.
     */
    boolean exists() {
        for (GroupRuns each : groups) {
            boolean isOwnSchedule = policy.origin() == Job.Origin.RULE
                    || each.group().runs().stated().isPresent();
            if (each.presence() != GroupRuns.Presence.DELETED || (policy.outlastsDeletion() && isOwnSchedule)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the check key's labels that contain no wildcard, which are used to route alerts. */
    List<Label> lastingLabels() {
        List<Label> labels = new ArrayList<>(key.labels().labels());
        labels.retainAll(latest().key().labels());
        return labels;
    }
}
