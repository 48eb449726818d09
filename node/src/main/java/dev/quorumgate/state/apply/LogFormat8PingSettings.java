package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.runs.JobRunCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores ping settings as format 8 log entries do: per job instead of per group. The two error messages are included in
 * the state hash, so they must not change.
 */
record LogFormat8PingSettings(EntryContext entry, Caller caller, Command.Ping ping, GroupingKey key) {
    private static final int GROUPS_CHECKED_MAX = 1000;

    /**
     * Returns whether the caller may push to all of the job's groups. The settings apply to the whole job, so they
     * could otherwise silence another team's alerts.
     */
    private boolean canPushToWholeJob() {
        List<GroupingKey> keys = new ArrayList<>();
        if (!caller.permissions().isAllowedForAll(Permission.PUSH)) {
            entry.history()
                    .runCounters()
                    .forJob(key.job())
                    .jobWideSettings()
                    .ifPresent(description -> keys.add(description.key()));
            entry.groups()
                    .byKey()
                    .visitFrom(
                            GroupingKey.ofJob(key.job()),
                            (groupKey, group) -> groupKey.job().equals(key.job())
                                    && keys.add(groupKey)
                                    && keys.size() < GROUPS_CHECKED_MAX);
        }
        return keys.stream().allMatch(groupKey -> caller.permissions().isAllowed(Permission.PUSH, groupKey));
    }

    /** Stores the ping's settings. Returns an error message, or empty on success. */
    Optional<String> store(JobSettings pingSettings) {
        JobSettings current = entry.history().runCounters().forJob(key.job()).settings();
        JobSettings updated = current.with(pingSettings);
        if (!updated.equals(current)) {
            if (!canPushToWholeJob()) {
                return Optional.of(
                        "the job has groups to which this user may not push; use a job of your own, or ask for a rule");
            }
            Optional<JobRunCounters.JobWideSettings> description = Optional.of(
                            new JobRunCounters.JobWideSettings(updated, key, ping.source(), entry.timeNanos()))
                    .filter(any -> !updated.equals(JobSettings.NONE));
            if (!description.map(entry.history().runCounters()::hasCapacityFor).orElse(true)) {
                return Optional.of(
                        "the labels are too long, or too many jobs have settings; withdraw some with schedule=none, or write a rule");
            }
            entry.history().updateRunCounters(key.job(), counters -> counters.with(description));
        }
        return Optional.empty();
    }
}
