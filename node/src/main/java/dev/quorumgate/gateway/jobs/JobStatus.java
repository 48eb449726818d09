package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What scrapes and lists need to know about every job. It stays valid until the job's data changes or its next deadline
 * passes, and contains no details.
 *
 * @param fingerprint identifies the data that was evaluated, or 0 if that includes the trash
 * @param state the job's state, or empty if the job does not exist
 * @param lastRunNanos the time of the last run that the client may see, in Unix nanoseconds, or 0 if there is none
 * @param overdueAt when the job became overdue, if it is
 * @param failingGroups the stored groups whose last run has failed
 */
record JobStatus(
        long fingerprint,
        long validFromNanos,
        long validUntilNanos,
        Optional<Job.State> state,
        long lastRunNanos,
        Optional<FailureCause> failure,
        Optional<Instant> overdueAt,
        List<JobAlert> alerts,
        List<GroupingKey> failingGroups)
        implements JobCache.Result {
    private static final int BYTES = 150;
    private static final int PROBLEM_BYTES = 250;
    private static final int LABEL_BYTES = 100;

    static JobStatus of(JobEvaluation evaluation, long fingerprint, boolean hasTrash, boolean canSeeAllGroups) {
        EvaluationClock clock = evaluation.clock();
        boolean exists = evaluation.jobExists();
        Optional<Job.State> state = Optional.of(evaluation.state()).filter(any -> exists);
        Optional<Instant> overdueAt = evaluation
                .nextExpectedRun()
                .map(ExpectedRun::due)
                .filter(clock::isOverdue)
                .map(DueTime::overdueAt);
        List<JobAlert> alerts = exists ? JobAlert.of(evaluation) : List.of();
        // A placeholder takes its last run from the trash.
        boolean hasPlaceholder = hasTrash && evaluation.placeholderCount() > 0;
        Optional<FailureCause> failure = evaluation.latestFailure();
        return new JobStatus(
                hasPlaceholder ? 0 : fingerprint,
                clock.validFromNanos(),
                clock.validUntilNanos(),
                state,
                evaluation.lastRunNanos(canSeeAllGroups),
                failure,
                overdueAt,
                alerts,
                evaluation.troubled().stream()
                        .flatMap(check -> check.trouble().failingGroups().stream())
                        .toList());
    }

    @Override
    public long heapBytes() {
        long bytes = BYTES
                + (long) Integer.BYTES * failingGroups.size()
                + failure.map(cause -> PROBLEM_BYTES + cause.reason().length()).orElse(0);
        for (JobAlert alert : alerts) {
            bytes += PROBLEM_BYTES
                    + alert.reason().length()
                    + (long) LABEL_BYTES * alert.labels().size();
        }
        return bytes;
    }
}
