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
 * The groups that share an address.
 *
 * @param stated the settings of its pings, or else those of its job
 * @param groups the one that has reported last is the last one
 */
record Check(CheckKey key, JobPolicy policy, Optional<Job.Description> stated, List<GroupRuns> groups) {
    /** Adds up the settings of the groups, on top of those that format 8 has stored for the whole job. */
    static Check of(CheckKey key, List<GroupRuns> groups, Optional<Job.Description> ofJob, JobPolicyFactory rules) {
        Optional<Job.Description> stated = ofJob;
        JobSettings settings = ofJob.map(Job.Description::settings).orElse(JobSettings.NONE);
        JobSettings previous = null;
        for (GroupRuns each : stating(groups)) {
            if (Objects.equals(each.facts().stated(), previous)) {
                continue;
            }
            previous = each.facts().stated();
            PingSettings own = each.group().runs().stated().orElseThrow();
            JobSettings next = settings.with(own.settings());
            if (!next.equals(settings)) {
                settings = next;
                stated = next.equals(JobSettings.NONE)
                        ? Optional.empty()
                        : Optional.of(new Job.Description(next, each.key(), own.source(), own.sinceNanos()));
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

    /** Returns the groups that have stated settings, in the order in which they last did. */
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

    /** Returns whether it has several groups with generated names. */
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

    /** Returns false if it has ended with the deletion of its groups. Its runs may still count for other checks. */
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

    /** Returns the labels of the address that have no star. Alerts are routed by them. */
    List<Label> lastingLabels() {
        List<Label> labels = new ArrayList<>(key.labels().labels());
        labels.retainAll(latest().key().labels());
        return labels;
    }
}
