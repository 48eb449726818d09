package dev.quorumgate.gateway.jobs;

import com.google.common.primitives.Ints;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;

/**
 * Creates a node's {@link JobEvaluator}s, which share a cache and take turns with large jobs. Such a job takes
 * megabytes, which a nearly full heap cannot spare for every request. Thread-safe.
 */
public final class JobEvaluators {
    /** Scrapes have their own lock, so that they do not wait for a page. */
    private final Object scrapeLock = new Object();

    private final Object queryLock = new Object();
    private final JobCache cache;
    private final int hugeJobGroups;

    public JobEvaluators(JobCache cache, HeapBudgets heap) {
        this.cache = cache;
        this.hugeJobGroups = Ints.saturatedCast(heap.heapBytes() / 2048);
    }

    /**
     * Creates an evaluator for a page, the query API or the CLI.
     *
     * @param view the state view, filtered to the groups that the client may scrape
     */
    public JobEvaluator forQuery(StateView view, Permissions permissions, Instant now) {
        return new JobEvaluator(view, permissions, now, cache, this::queryLockOf);
    }

    /** Like {@link #forQuery}, for a scrape. */
    public JobEvaluator forScrape(StateView view, Permissions permissions, Instant now) {
        return new JobEvaluator(view, permissions, now, cache, (reader, job) -> scrapeLock);
    }

    /** Creates an evaluator for rules that are not in effect. */
    public JobEvaluator forPreview(StateView view, Rules rules, Instant now) {
        return new JobEvaluator(view.previewRules(rules), Permissions.ALL, now, JobCache.NONE, this::queryLockOf);
    }

    /** The heap holds only one evaluation of a huge job, so its queries take the lock of scrapes. */
    private Object queryLockOf(JobReader reader, String job) {
        return reader.hasAtMost(job, hugeJobGroups) ? queryLock : scrapeLock;
    }
}
