package dev.quorumgate.http.server;

import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.state.view.ReplacedBytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that reads use beyond the groups: the cache of scrapes, and the replaced groups that the views of unfinished responses keep on
 * the heap. Both are released when the heap is nearly full. Thread-safe.
 */
public final class ReadMemory {
    private static final Logger logger = LoggerFactory.getLogger(ReadMemory.class);

    /** The budget of the cache, as a part of the heap. */
    private static final int CACHE_PART = 8;

    /** What old views may keep of a nearly full heap, as a part of it. */
    private static final int OLD_VIEWS_PART = 16;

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
    public record HeldView(Groups view, Runnable release) {}

    public ReadMemory(long heapBytes) {
        this.cache = new ScrapeCache(heapBytes / CACHE_PART);
        this.oldViewBytesMax = heapBytes / OLD_VIEWS_PART;
    }

    public ScrapeCache cache() {
        return cache;
    }

    /** Sends a response from a view. {@code abort} makes the sending fail. */
    public void hold(Groups view, Runnable abort, Sending sending) throws IOException {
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
     * @return the estimated memory of the readers that remain. A released one counts only if it has not ended in time
     */
    public long giveWay(Groups latest, List<HeldView> others) {
        cache.giveWay();
        List<HeldView> newestFirst = Stream.concat(responses.keySet().stream(), others.stream())
                .sorted(Comparator.comparingLong(each -> -each.view.position().appliedIndex()))
                .toList();
        long deadline = System.nanoTime() + ABORT_TIMEOUT.toNanos();
        long replaced = 0;
        long remaining = 0;
        Groups newer = latest;
        for (HeldView held : newestFirst) {
            replaced += ReplacedBytes.between(held.view, newer);
            newer = held.view;
            if (replaced <= oldViewBytesMax || !release(held, deadline)) {
                remaining = replaced;
            }
        }
        return remaining + (long) RESPONSE_BYTES * responses.size();
    }

    /** Returns whether the view is no longer in use by the deadline. */
    private boolean release(HeldView held, long deadlineNanos) {
        CountDownLatch ended = responses.get(held);
        held.release.run();
        if (ended == null) {
            return true;
        }
        logger.atWarn()
                .addKeyValue("index", held.view.position().appliedIndex())
                .log("ended a slow read, because the memory is nearly full and many of its groups have been replaced");
        try {
            return ended.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
