package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PushHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The stored data from which a job's state is evaluated.
 *
 * @param checks the job's checks; for a large job, only those that can affect its state (see
 *     {@link RelevantGroupSelector})
 * @param learnedSchedule the schedule learned from the push history; lazy, because it is slow to compute and many jobs
 *     do not need it
 * @param learnedDueTime when the next run is due according to the learned schedule
 * @param redactor decides what the client sees of failures
 */
record JobSnapshot(
        String name,
        List<Check> checks,
        RelevantGroupSelector.Counts counts,
        Optional<PushHistory> history,
        Supplier<Optional<Schedule>> learnedSchedule,
        Optional<DueTime> learnedDueTime,
        JobRunCounters runCounters,
        Rules rules,
        Redactor redactor) {}
