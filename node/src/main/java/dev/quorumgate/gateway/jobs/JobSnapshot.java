package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PushHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The stored data from which a job's state is evaluated.
 *
 * @param checks the job's checks; for a large job, only those that {@link CheckSampler} selects
 * @param isSample true if the job may have further checks
 * @param learnedSchedule the schedule learned from the push history; lazy, because it is slow to compute and many jobs
 *     do not need it
 * @param learnedDueTime when the next run is due according to the learned schedule
 * @param redactor decides what the client sees of failures
 */
record JobSnapshot(
        String name,
        List<Check> checks,
        boolean isSample,
        CheckSampler.Omitted omitted,
        int storedGroups,
        Optional<PushHistory> history,
        Supplier<Optional<Schedule>> learnedSchedule,
        Optional<DueTime> learnedDueTime,
        JobRunCounters runCounters,
        JobPolicyFactory policies,
        Redactor redactor) {

    Rules rules() {
        return policies.rules();
    }

    boolean hasSeveralChecks() {
        return isSample || checks.size() > 1;
    }

    /** Returns the job-wide ping settings stored by log format 8, if any. */
    Optional<Job.DeclaredSettings> jobWideSettings() {
        return runCounters
                .jobWideSettings()
                .map(settings -> new Job.DeclaredSettings(
                        settings.settings(), settings.key(), settings.source(), settings.sinceNanos()));
    }

    Check toCheck(CheckKey key, List<GroupRuns> groups) {
        return Check.of(key, groups, jobWideSettings(), policies);
    }

    JobSnapshot withAllChecks(List<Check> all) {
        return with(all, false, CheckSampler.Omitted.NONE);
    }

    JobSnapshot withSample(List<Check> sample, CheckSampler.Omitted rest) {
        return with(sample, true, rest);
    }

    private JobSnapshot with(List<Check> newChecks, boolean newIsSample, CheckSampler.Omitted newOmitted) {
        return new JobSnapshot(
                name,
                newChecks,
                newIsSample,
                newOmitted,
                storedGroups,
                history,
                learnedSchedule,
                learnedDueTime,
                runCounters,
                policies,
                redactor);
    }

    /**
     * Returns a snapshot with one of several checks, and no learned deadline.
     *
     * @param onHistoryUse called if an evaluation depends on more than the check and {@link #fingerprintForChecks}
     */
    JobSnapshot isolate(Check check, Runnable onHistoryUse) {
        return new JobSnapshot(
                name,
                List.of(check),
                /* isSample= */ true,
                CheckSampler.Omitted.NONE,
                storedGroups,
                history,
                () -> {
                    onHistoryUse.run();
                    return learnedSchedule.get();
                },
                Optional.empty(),
                runCounters,
                policies,
                redactor);
    }

    /** Returns a hash of the job's data that affects each of several checks. Unlike the history, it rarely changes. */
    long fingerprintForChecks() {
        long hash = Hash64.mix(policies.fingerprint(), runCounters.hasPinged() ? 1 : 0);
        hash = Hash64.mix(hash, StartedRuns.limitForNewCheck(runCounters).toSeconds());
        return Hash64.mix(
                hash,
                runCounters
                        .jobWideSettings()
                        .map(JobRunCounters.JobWideSettings::hash)
                        .orElse(0L));
    }

    /** Returns a hash of everything that affects the job's status, except its groups and the trash. */
    long fingerprint() {
        long hash = Hash64.mix(fingerprintForChecks(), runCounters.longestSeconds());
        hash = Hash64.mix(hash, learnedDueTime.map(DueTime::overdue).orElse(0L));
        return history.isEmpty()
                ? hash
                : Hash64.mix(Hash64.mix(hash, history.get().lastPushSeconds()), System.identityHashCode(history.get()));
    }
}
