package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.Pauses;
import dev.quorumgate.state.runs.PushHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The stored data of a whole job, on which the evaluation of its checks depends.
 *
 * @param learnedSchedule the schedule learned from the push history; lazy, because it is slow to compute and many jobs
 *     do not need it
 * @param learnedDueTime when the next run is due according to the learned schedule
 * @param redactor decides what the client sees of failures
 */
public record JobSnapshot(
        String name,
        boolean hasSeveralChecks,
        int storedGroups,
        Optional<PushHistory> history,
        Supplier<Optional<Schedule>> learnedSchedule,
        Optional<DueTime> learnedDueTime,
        JobRunCounters runCounters,
        Pauses pauses,
        JobPolicyFactory policies,
        Redactor redactor) {
    /** While a job's interval is unknown, reports within this duration count as one run. */
    private static final Duration DEFAULT_RUN_WINDOW = Duration.ofHours(1);

    public Rules rules() {
        return policies.rules();
    }

    /** Returns the {@linkplain CheckRuns#runWindowNanos run window} of the checks without a declared schedule. */
    public long learnedRunWindowNanos() {
        return learnedSchedule
                .get()
                .map(learned -> learned.interval().dividedBy(2))
                .orElse(DEFAULT_RUN_WINDOW)
                .toNanos();
    }

    /** Returns the job-wide ping settings stored by log format 8, if any. */
    public Optional<Job.DeclaredSettings> jobWideSettings() {
        return runCounters
                .jobWideSettings()
                .map(settings -> new Job.DeclaredSettings(
                        settings.settings(), settings.key(), settings.source(), settings.sinceNanos()));
    }

    public Check toCheck(CheckKey key, List<GroupRuns> groups) {
        return Check.of(key, groups, jobWideSettings(), policies);
    }

    public JobSnapshot withSeveralChecks(boolean hasSeveral) {
        return with(hasSeveral, learnedSchedule);
    }

    /** Returns a copy that reports when a check's evaluation depends on more than {@link #fingerprintForChecks}. */
    public JobSnapshot watchHistory(Runnable onUse) {
        return with(hasSeveralChecks, () -> {
            onUse.run();
            return learnedSchedule.get();
        });
    }

    private JobSnapshot with(boolean hasSeveral, Supplier<Optional<Schedule>> schedule) {
        return new JobSnapshot(
                name,
                hasSeveral,
                storedGroups,
                history,
                schedule,
                learnedDueTime,
                runCounters,
                pauses,
                policies,
                redactor);
    }

    /** Returns a hash of the job's data that affects each of several checks. Unlike the history, it rarely changes. */
    public long fingerprintForChecks() {
        long hash = Hash64.mix(policies.fingerprint(), runCounters.hasPinged() ? 1 : 0);
        hash = Hash64.mix(
                hash + pauses.hash(), StartedRuns.limitForNewCheck(runCounters).toSeconds());
        return Hash64.mix(
                hash,
                runCounters
                        .jobWideSettings()
                        .map(JobRunCounters.JobWideSettings::hash)
                        .orElse(0L));
    }

    /** Returns a hash of everything that affects the job's status, except its groups and the trash. */
    public long fingerprint() {
        long hash = Hash64.mix(fingerprintForChecks(), runCounters.longestSeconds());
        hash = Hash64.mix(hash, learnedDueTime.map(DueTime::overdue).orElse(0L));
        return history.isEmpty()
                ? hash
                : Hash64.mix(Hash64.mix(hash, history.get().lastPushSeconds()), System.identityHashCode(history.get()));
    }
}
