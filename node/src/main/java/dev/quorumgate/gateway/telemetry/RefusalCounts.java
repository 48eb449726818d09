package dev.quorumgate.gateway.telemetry;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the pushes that this node has rejected since startup, by job. The number of jobs is bounded: at the limit, a
 * new job evicts the job with the lowest count. Thread-safe.
 */
public final class RefusalCounts {
    private static final int JOBS_MAX = 1000;
    private static final int REASON_LENGTH_MAX = 200;

    private final Map<String, Entry> byJob = new HashMap<>();

    /**
     * The number of rejected pushes of one job.
     *
     * @param lastReason the most recent rejection reason, possibly truncated
     */
    public record Entry(String job, long refused, String lastReason) {}

    public synchronized void record(String job, String reason) {
        Entry previous = byJob.get(job);
        if (previous == null && byJob.size() >= JOBS_MAX) {
            byJob.values().stream()
                    .min(Comparator.comparingLong(Entry::refused))
                    .ifPresent(lowest -> byJob.remove(lowest.job));
        }
        String truncatedReason = reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX));
        byJob.put(job, new Entry(job, previous == null ? 1 : previous.refused + 1, truncatedReason));
    }

    /** Returns the jobs with the most rejected pushes, in descending order. */
    public synchronized List<Entry> topJobs(int limit) {
        return byJob.values().stream()
                .sorted(Comparator.comparingLong(Entry::refused).reversed().thenComparing(Entry::job))
                .limit(limit)
                .toList();
    }
}
