package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PushHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the cluster knows about a job.
 *
 * @param checks of a large job, only those that can matter; see {@link RelevantGroupSelector}
 * @param learned the schedule that its history shows; it takes time, and many jobs do not need it
 * @param learnedDue the next run by that schedule
 */
record JobSnapshot(
        String name,
        List<Check> checks,
        RelevantGroupSelector.Counts counts,
        Optional<PushHistory> history,
        Supplier<Optional<Schedule>> learned,
        Optional<DueTime> learnedDue,
        JobRunCounters ledger,
        Rules rules) {}
