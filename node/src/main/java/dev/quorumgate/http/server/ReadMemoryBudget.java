package dev.quorumgate.http.server;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.state.view.RetainedSizeEstimator;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory that reads use in addition to the current state: the scrape and job caches, and replaced groups
 * that in-flight responses retain through their state views. All are released when the heap is nearly full.
 * Thread-safe.
 */
public final class ReadMemoryBudget {
    private static final Logger logger = LoggerFactory.getLogger(ReadMemoryBudget.class);

    /** The estimated buffer memory of one response. */
    private static final int RESPONSE_BYTES = 160 << 10;

    /** How long to wait for aborted responses to terminate. */
    private static final Duration ABORT_TIMEOUT = Duration.ofMillis(200);

    private final ScrapeCache cache;
    private final JobCache jobCache;
    private final long oldViewBytesMax;

    /** The in-flight responses, each with a latch that opens when the response terminates. */
    private final Map<RetainedView, CountDownLatch> responses = new ConcurrentHashMap<>();

    /**
     * A state view that a reader is keeping on the heap.
     *
     * @param release makes the reader drop the view soon; called from another thread, possibly after the reader has
     *     finished
     */
    public record RetainedView(StateView view, Runnable release) {}

    /** An outdated state view, with the estimated size of the data that has been replaced since. */
    private record OldView(WeakReference<StateView> view, long replacedBytes) {
        long retainedBytes() {
            return view.refersTo(null) ? 0 : replacedBytes;
        }
    }

    public ReadMemoryBudget(HeapBudgets budgets) {
        this.cache = new ScrapeCache(budgets.budgetOf(HeapBudgets.Component.SCRAPE_CACHE));
        this.jobCache = new JobCache(budgets.budgetOf(HeapBudgets.Component.JOB_CACHE));
        this.oldViewBytesMax = budgets.budgetOf(HeapBudgets.Component.OLD_VIEWS);
    }

    public ScrapeCache cache() {
        return cache;
    }

    public JobCache jobCache() {
        return jobCache;
    }

    /** Lets the caches grow by at most the given number of bytes in total. */
    public void limitCacheGrowth(long headroomBytes) {
        cache.limitGrowth(headroomBytes - headroomBytes / 4);
        jobCache.limitGrowth(headroomBytes / 4);
    }

    /**
     * Sends a response, and tracks the state view that the response retains until it completes.
     *
     * @param abort makes the send fail; called if the view's memory is needed
     */
    public void runRetainingView(StateView view, Runnable abort, PlainResponse.WriteAction action) throws IOException {
        RetainedView response = new RetainedView(view, abort);
        CountDownLatch completion = new CountDownLatch(1);
        responses.put(response, completion);
        try {
            action.run();
        } finally {
            responses.remove(response);
            completion.countDown();
        }
    }

    /**
     * Clears the caches, and releases the oldest state views until the remaining views fit their budget.
     *
     * @param otherViews the views retained by readers other than responses
     * @return a supplier of the estimated memory that readers retained at the latest full GC. A released view counts
     *     until it is collected, because the thread of an aborted response still references it briefly
     */
    public LongSupplier releaseMemory(StateView latest, List<RetainedView> otherViews) {
        cache.clearAndSuspend();
        jobCache.clearAndSuspend();
        List<RetainedView> newestFirst = Stream.concat(responses.keySet().stream(), otherViews.stream())
                .sorted(Comparator.comparingLong(each -> -each.view.position().appliedIndex()))
                .toList();
        long deadline = System.nanoTime() + ABORT_TIMEOUT.toNanos();
        List<OldView> views = new ArrayList<>();
        long replacedBytes = 0;
        StateView newer = latest;
        for (RetainedView retained : newestFirst) {
            replacedBytes += RetainedSizeEstimator.estimateBytes(retained.view, newer);
            newer = retained.view;
            views.add(new OldView(new WeakReference<>(retained.view), replacedBytes));
            if (replacedBytes > oldViewBytesMax) {
                release(retained, deadline);
            }
        }
        return () -> views.stream().mapToLong(OldView::retainedBytes).max().orElse(0)
                + (long) RESPONSE_BYTES * responses.size();
    }

    /**
     * Releases a state view and waits for its response to terminate, so that the next GC is likely to free the view.
     */
    private void release(RetainedView retained, long deadlineNanos) {
        CountDownLatch completion = responses.get(retained);
        retained.release.run();
        if (completion == null) {
            return;
        }
        logger.atWarn()
                .addKeyValue("index", retained.view.position().appliedIndex())
                .log(
                        "aborted a slow read because memory is nearly full and many of the groups being read have been replaced");
        try {
            if (!completion.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                logger.debug("an aborted response has not ended yet");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
