package dev.quorumgate.http.server;

import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.ReplacedBytes;
import dev.quorumgate.scrape.ScrapeCache;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that reads use beyond the groups: the cache of scrapes, and the replaced groups that the views of unfinished responses keep on
 * the heap. Both give way when the heap is nearly full. Calls may overlap.
 */
public final class ReadMemory {
    private static final Logger logger = LoggerFactory.getLogger(ReadMemory.class);

    /** The budget of the cache, as a part of the heap. */
    private static final int CACHE_PART = 8;

    /** What old views may keep of a nearly full heap, as a part of it. */
    private static final int OLD_VIEWS_PART = 16;

    /** The estimated size of the buffers of a response. */
    private static final int RESPONSE_BYTES = 160 << 10;

    private final ScrapeCache cache;
    private final long oldViewBytesMax;
    private final Set<HeldView> responses = ConcurrentHashMap.newKeySet();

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
        responses.add(response);
        try {
            sending.run();
        } finally {
            responses.remove(response);
        }
    }

    /**
     * Empties the cache, and releases the oldest views until the others keep little.
     *
     * @param others the views that are held apart from responses
     * @return the estimated memory of all readers, including those that are about to end
     */
    public long giveWay(Groups latest, List<HeldView> others) {
        cache.giveWay();
        List<HeldView> newestFirst = Stream.concat(responses.stream(), others.stream())
                .sorted(Comparator.comparingLong(each -> -each.view.position().appliedIndex()))
                .toList();
        long kept = 0;
        Groups newer = latest;
        for (HeldView held : newestFirst) {
            kept += ReplacedBytes.between(held.view, newer);
            newer = held.view;
            if (kept > oldViewBytesMax) {
                logger.atWarn()
                        .addKeyValue("index", held.view.position().appliedIndex())
                        .log(
                                "ended a slow read, because the memory is nearly full and many of its groups have been replaced");
                held.release.run();
            }
        }
        return kept + (long) RESPONSE_BYTES * newestFirst.size();
    }
}
