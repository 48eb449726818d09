package dev.quorumgate.http.scrape;

import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.gateway.scrape.Scrape;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.view.StateView;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the scrape cache after startup, because rendering millions of series takes longer than the Prometheus scrape
 * timeout.
 */
public final class ScrapeCacheWarmer implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(ScrapeCacheWarmer.class);

    /** The minimum number of series for which the cache is warmed. Fewer series render within a second. */
    private static final long SERIES_MIN = 100_000;

    /** The exposition format that Prometheus 3 prefers by default. */
    private static final String ACCEPT = "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8,*/*;q=0.1";

    private final ReadMemoryBudget memory;
    private volatile boolean isAborted;

    ScrapeCacheWarmer(ReadMemoryBudget memory) {
        this.memory = memory;
    }

    /** Starts rendering the state view in the background, unless it has too few series to need a warm cache. */
    public static ScrapeCacheWarmer start(StateView view, ReadMemoryBudget memory) {
        ScrapeCacheWarmer warmer = new ScrapeCacheWarmer(memory);
        if (view.seriesCount() >= SERIES_MIN) {
            Thread thread = new Thread(() -> warmer.render(view), "first-scrape");
            thread.setDaemon(true);
            thread.start();
        }
        return warmer;
    }

    void render(StateView view) {
        try {
            memory.runRetainingView(
                    view,
                    this::close,
                    () -> new Scrape(view, List.of(), ExpositionFormat.negotiate(ACCEPT), memory.cache())
                            .write(Compression.GZIP, new DiscardingStream()));
            logger.atInfo().addKeyValue("series", view.seriesCount()).log("rendered the first scrape");
        } catch (IOException e) {
            logger.debug("stopped rendering the first scrape", e);
        }
    }

    @Override
    public void close() {
        isAborted = true;
    }

    private final class DiscardingStream extends OutputStream {
        @Override
        public void write(int oneByte) {}

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (isAborted) {
                throw new IOException("the node is stopping or needs the memory");
            }
        }
    }
}
