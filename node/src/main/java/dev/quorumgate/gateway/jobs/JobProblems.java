package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.Groups;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The jobs that need attention, for the metrics of the node. A job can be in both lists. Each has the latest problems first.
 *
 * @param overdue the time for which each job has been overdue
 */
public record JobProblems(List<Map.Entry<String, Duration>> overdue, List<Fault> failing) {
    /** The length of each list, which bounds the series of a scrape. */
    public static final int JOBS_MAX = 1000;

    public static JobProblems of(Groups view, Instant now) {
        FirstFew<Map.Entry<String, Duration>> overdue = new FirstFew<>(
                Map.Entry.<String, Duration>comparingByValue().thenComparing(Map.Entry.comparingByKey()), JOBS_MAX);
        FirstFew<Fault> failing = new FirstFew<>(
                Comparator.comparingLong(Fault::timeNanos).reversed().thenComparing(Fault::key), JOBS_MAX);
        new JobJudge(view, Permissions.ALL, now).forEachSuspect(job -> {
            job.failure().ifPresent(failing::offer);
            job.due()
                    .filter(due -> due.isOverdue(now))
                    .ifPresent(due -> overdue.offer(Map.entry(job.name(), Duration.between(due.overdueAt(), now))));
        });
        return new JobProblems(overdue.sorted(), failing.sorted());
    }
}
