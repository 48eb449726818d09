package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.view.Group;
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
 * @param pingSettings the settings sent with the check's pings, or else the job-wide settings
 * @param groups the check's groups, ordered by their latest report, oldest first
 */
public record Check(
        CheckKey key, JobPolicy policy, Optional<Job.DeclaredSettings> pingSettings, List<GroupRuns> groups) {
    /** Creates a check by merging its groups' ping settings over the job-wide settings stored by log format 8. */
    public static Check of(
            CheckKey key,
            List<GroupRuns> groups,
            Optional<Job.DeclaredSettings> jobSettings,
            JobPolicyFactory policies) {
        Optional<Job.DeclaredSettings> pingSettings = jobSettings;
        JobSettings settings = jobSettings.map(Job.DeclaredSettings::settings).orElse(JobSettings.NONE);
        JobSettings previous = null;
        for (GroupRuns runs : groupsWithPingSettings(groups)) {
            if (Objects.equals(runs.groupPolicy().pingSettings(), previous)) {
                continue;
            }
            previous = runs.groupPolicy().pingSettings();
            PingSettings sent = runs.group().runs().pingSettings().orElseThrow();
            JobSettings merged = settings.with(sent.settings());
            if (!merged.equals(settings)) {
                settings = merged;
                pingSettings = merged.equals(JobSettings.NONE)
                        ? Optional.empty()
                        : Optional.of(new Job.DeclaredSettings(merged, runs.key(), sent.source(), sent.sinceNanos()));
            }
        }
        List<GroupRuns> sorted = new ArrayList<>(groups);
        sorted.sort(GroupRuns.OLDEST_FIRST);
        GroupRuns latest = sorted.get(sorted.size() - 1);
        JobPolicy latestPolicy = latest.groupPolicy().jobPolicy();
        return new Check(
                key,
                Objects.equals(latestPolicy.pingSettings(), settings)
                        ? latestPolicy
                        : policies.policyOf(latest.key(), settings),
                pingSettings,
                sorted);
    }

    /** Returns the groups that have ping settings, ordered by when they last sent them, oldest first. */
    public static List<GroupRuns> groupsWithPingSettings(List<GroupRuns> groups) {
        List<GroupRuns> withSettings = new ArrayList<>();
        for (GroupRuns runs : groups) {
            if (runs.group().runs().pingSettings().isPresent()) {
                withSettings.add(runs);
            }
        }
        withSettings.sort(Comparator.<GroupRuns>comparingLong(
                        runs -> runs.group().runs().pingSettings().orElseThrow().latestNanos())
                .thenComparing(GroupRuns::key));
        return withSettings;
    }

    public GroupRuns latestGroup() {
        return groups.get(groups.size() - 1);
    }

    /**
     * Returns whether automatic grouping has merged several groups with generated names, such as pods, into this check.
     */
    public boolean hasAutoMergedGroups() {
        return groups.size() > 1 && policy.usesAutomaticGrouping();
    }

    public Map<GroupingKey, Long> firstRunNanosByGroup() {
        return groups.stream()
                .collect(Collectors.toMap(GroupRuns::key, runs -> GroupRuns.firstRunNanos(runs.group()), Math::max));
    }

    /** Returns whether the check only stands for a schedule that matches no group. */
    public boolean isPlaceholder() {
        return latestGroup().presence() == GroupRuns.Presence.AWAITED;
    }

    /** Returns whether this is the check of a CronJob, which manual runs can join; see {@link StrayGroups}. */
    public boolean isCronJob() {
        return policy.usesAutomaticGrouping()
                && groups.stream().anyMatch(each -> each.groupPolicy().shape() == StrayGroups.Shape.CRON_JOB_POD);
    }

    /** Returns whether one of a CronJob's groups would have another check key by itself. */
    public boolean isManualRun(GroupRuns group) {
        return group.groupPolicy().shape() == StrayGroups.Shape.OTHER
                && group.groupPolicy().checkKeyHashOf(group.key())
                        != key.labels().hash64();
    }

    public boolean hasGroupWith(GroupRuns.Presence presence) {
        return groups.stream().anyMatch(runs -> runs.presence() == presence);
    }

    /** Returns whether the check has a group that was not deleted, or whose schedule outlasts its deletion. */
    public boolean exists() {
        return groups.stream().anyMatch(runs -> !runs.isDeleted() || isExpectedAfterDeletion(runs.group()));
    }

    private boolean isExpectedAfterDeletion(Group tombstone) {
        // Before log format 13, a rule without run labels stopped expecting a deleted group.
        boolean isDeclared = policy.scheduleOrigin() == Job.Origin.RULE
                ? tombstone.retainsFailures() || !policy.usesAutomaticGrouping()
                : tombstone.runs().pingSettings().isPresent();
        return isDeclared && policy.schedule().isPresent() && !tombstone.isDeletedBySelector();
    }

    /** Returns the check key's labels that contain no wildcard, which are used to route alerts. */
    public List<Label> stableLabels() {
        List<Label> labels = new ArrayList<>(key.labels().labels());
        labels.retainAll(latestGroup().key().labels());
        return labels;
    }
}
