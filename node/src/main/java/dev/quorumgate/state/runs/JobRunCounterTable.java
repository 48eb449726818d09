package dev.quorumgate.state.runs;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import java.util.Objects;

/**
 * The run counters of each job. A job that only pushes has no entry, unless a rule sets failure conditions for it.
 * Immutable.
 *
 * @param settingsBytes the estimated size of all job-wide settings
 */
public record JobRunCounterTable(SortedTree<String, JobRunCounters> byJob, long settingsBytes, long hash) {
    public static final JobRunCounterTable EMPTY =
            new JobRunCounterTable(SortedTree.empty(CodePointOrder.INSTANCE), 0, 0);

    /**
     * The size limit for all job-wide settings, which outlive their job's groups and so are not bounded by the group
     * limits. Part of the log format.
     */
    private static final long ALL_SETTINGS_BYTES_MAX = 8 << 20;

    private static final long JOB_SETTINGS_BYTES_MAX = 3000;

    public JobRunCounters forJob(String job) {
        return Objects.requireNonNullElse(byJob.get(job), JobRunCounters.EMPTY);
    }

    public boolean hasCapacityFor(JobRunCounters.JobWideSettings next) {
        return next.bytes() <= JOB_SETTINGS_BYTES_MAX
                && settingsBytes - settingsBytesOf(forJob(next.key().job())) + next.bytes() <= ALL_SETTINGS_BYTES_MAX;
    }

    public JobRunCounterTable with(String job, JobRunCounters next) {
        JobRunCounters old = byJob.get(job);
        boolean isEmpty = next.equals(JobRunCounters.EMPTY);
        if (old == null && isEmpty) {
            return this;
        }
        return new JobRunCounterTable(
                isEmpty ? byJob.without(job) : byJob.with(job, next),
                settingsBytes + settingsBytesOf(next) - (old == null ? 0 : settingsBytesOf(old)),
                hash + (isEmpty ? 0 : next.hash(job)) - (old == null ? 0 : old.hash(job)));
    }

    private static long settingsBytesOf(JobRunCounters counters) {
        return counters.jobWideSettings()
                .map(JobRunCounters.JobWideSettings::bytes)
                .orElse(0L);
    }
}
