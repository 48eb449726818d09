package dev.quorumgate.http.server;

import dev.quorumgate.cluster.model.HeapBudgets;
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
 * The memory that reads use beyond the groups: the cache of scrapes, and the replaced groups that the views of unfinished responses keep on
 * the heap. Both are released when the heap is nearly full. Thread-safe.
 */
public final class ReadMemoryBudget {
    private static final Logger logger = LoggerFactory.getLogger(ReadMemoryBudget.class);

    /** The estimated size of the buffers of a response. */
    private static final int RESPONSE_BYTES = 160 << 10;

    /** How long to wait for the aborted responses to end. */
    private static final Duration ABORT_TIMEOUT = Duration.ofMillis(200);

    private final ScrapeCache cache;
    private final long oldViewBytesMax;

    /** The unfinished responses, each with a signal for its end. */
    private final Map<HeldView, CountDownLatch> responses = new ConcurrentHashMap<>();

    /** Sends a response. */
    public interface Sending {
        void run() throws IOException;
    }

    /**
     * A view that is in use.
     *
     * @param release ends that use soon; called by another thread, perhaps after it has ended
     */
    public record HeldView(StateView view, Runnable release) {}

    /** A view, with the size of everything that has been replaced since. */
    private record OldView(WeakReference<StateView> view, long replacedBytes) {
        long keptBytes() {
            return view.refersTo(null) ? 0 : replacedBytes;
        }
    }

    public ReadMemoryBudget(HeapBudgets plan) {
        this.cache = new ScrapeCache(plan.bytesOf(HeapBudgets.Part.SCRAPE_CACHE));
        this.oldViewBytesMax = plan.bytesOf(HeapBudgets.Part.OLD_VIEWS);
    }

    public ScrapeCache cache() {
        return cache;
    }

    /** Sends a response from a view. {@code abort} makes the sending fail. */
    public void hold(StateView view, Runnable abort, Sending sending) throws IOException {
        HeldView response = new HeldView(view, abort);
        CountDownLatch ended = new CountDownLatch(1);
        responses.put(response, ended);
        try {
            sending.run();
        } finally {
            responses.remove(response);
            ended.countDown();
        }
    }

    /**
     * Empties the cache, and releases the oldest views until the others keep little.
     *
     * @param others the views that are held apart from responses
     * @return the estimated memory that readers held at the latest full collection. A released view counts until it has been collected,
     *     because the thread of an aborted response refers to it for a moment longer
     */
    public LongSupplier giveWay(StateView latest, List<HeldView> others) {
        cache.giveWay();
        List<HeldView> newestFirst = Stream.concat(responses.keySet().stream(), others.stream())
                .sorted(Comparator.comparingLong(each -> -each.view.position().appliedIndex()))
                .toList();
        long deadline = System.nanoTime() + ABORT_TIMEOUT.toNanos();
        List<OldView> views = new ArrayList<>();
        long replaced = 0;
        StateView newer = latest;
        for (HeldView held : newestFirst) {
            replaced += RetainedSizeEstimator.between(held.view, newer);
            newer = held.view;
            views.add(new OldView(new WeakReference<>(held.view), replaced));
            if (replaced > oldViewBytesMax) {
                release(held, deadline);
            }
        }
        return () ->
                views.stream().mapToLong(OldView::keptBytes).max().orElse(0) + (long) RESPONSE_BYTES * responses.size();
    }

    /** Waits for the end of a response, so that the next collection is likely to free its view. */
    private void release(HeldView held, long deadlineNanos) {
        CountDownLatch ended = responses.get(held);
        held.release.run();
        if (ended == null) {
            return;
        }
        logger.atWarn()
                .addKeyValue("index", held.view.position().appliedIndex())
                .log(
                        "aborted a slow read because memory is nearly full and many of the groups being read have been replaced");
        try {
            if (!ended.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                logger.debug("an aborted response has not ended yet");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
