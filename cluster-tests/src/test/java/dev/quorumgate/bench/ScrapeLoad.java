package dev.quorumgate.bench;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Scrapes the nodes in round-robin order and times the scrapes. Not thread-safe. */
final class ScrapeLoad {
    private static final byte[] IDENTITY = RawHttp.buildGet("/metrics");
    private static final byte[] GZIP = RawHttp.buildGet("/metrics", "Accept-Encoding: gzip");

    private final BenchSubject subject;
    private int nextNode;
    private long lastResponseBytes;

    ScrapeLoad(BenchSubject subject) {
        this.subject = subject;
    }

    /** Scrapes without compression, and returns the seconds until the last byte arrived. */
    double timePlainScrape() throws IOException {
        return timeScrape(IDENTITY);
    }

    double timeGzipScrape() throws IOException {
        return timeScrape(GZIP);
    }

    long lastResponseBytes() {
        return lastResponseBytes;
    }

    /** Runs {@code work} while scraping once per second in the background, as Prometheus would. */
    <T> T runWhileScraping(Callable<T> work) throws Exception {
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        Future<?> scrapes = scheduler.scheduleAtFixedRate(this::scrapeUnchecked, 0, 1, TimeUnit.SECONDS);
        try {
            T result = work.call();
            if (scrapes.isDone()) {
                scrapes.get();
            }
            return result;
        } finally {
            scheduler.shutdown();
            scheduler.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    private void scrapeUnchecked() {
        try {
            timeGzipScrape();
        } catch (IOException e) {
            throw new IllegalStateException("a scrape failed", e);
        }
    }

    private double timeScrape(byte[] request) throws IOException {
        try (RawHttp http = subject.connect(nextNode++)) {
            long startNanos = System.nanoTime();
            RawHttp.Response response = http.send(request);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            if (response.status() != 200 || response.bodyBytes() == 0) {
                throw new IOException("a scrape was answered with " + response);
            }
            lastResponseBytes = response.bodyBytes();
            return seconds;
        }
    }
}
