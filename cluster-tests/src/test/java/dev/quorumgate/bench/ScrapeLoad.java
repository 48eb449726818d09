package dev.quorumgate.bench;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Scrapes the nodes in round-robin order and times the scrapes. Not thread-safe. */
final class ScrapeLoad {
    private static final byte[] IDENTITY = RawHttp.get("/metrics");
    private static final byte[] GZIP = RawHttp.get("/metrics", "Accept-Encoding: gzip");

    private final Subject subject;
    private int turn;
    private long bytes;

    ScrapeLoad(Subject subject) {
        this.subject = subject;
    }

    /** Scrapes without compression, and returns the seconds until the last byte arrived. */
    double identity() throws IOException {
        return once(IDENTITY);
    }

    double gzip() throws IOException {
        return once(GZIP);
    }

    long bytes() {
        return bytes;
    }

    /** Runs {@code work} while scraping once per second in the background, as Prometheus would. */
    <T> T eachSecondDuring(Callable<T> work) throws Exception {
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        Future<?> scrapes = clock.scheduleAtFixedRate(this::onceOrFail, 0, 1, TimeUnit.SECONDS);
        try {
            T result = work.call();
            if (scrapes.isDone()) {
                scrapes.get();
            }
            return result;
        } finally {
            clock.shutdown();
            clock.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    private void onceOrFail() {
        try {
            gzip();
        } catch (IOException e) {
            throw new IllegalStateException("a scrape failed", e);
        }
    }

    private double once(byte[] request) throws IOException {
        try (RawHttp http = subject.connect(turn++)) {
            long begun = System.nanoTime();
            RawHttp.Response response = http.send(request);
            double seconds = (System.nanoTime() - begun) / 1e9;
            if (response.status() != 200 || response.bodyBytes() == 0) {
                throw new IOException("a scrape was answered with " + response);
            }
            bytes = response.bodyBytes();
            return seconds;
        }
    }
}
