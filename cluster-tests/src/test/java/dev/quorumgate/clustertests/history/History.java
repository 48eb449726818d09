package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Records the pushes and scrapes of a cluster's clients, and checks that they are linearizable. Thread-safe.
 *
 * <p>Each series is a register with one writer and increasing values. A history is therefore linearizable if and only
 * if each scrape returns, for each series,
 *
 * <ul>
 *   <li>at least the value that was acknowledged before the scrape started,
 *   <li>at least the value returned by any scrape that completed before this scrape started, and
 *   <li>no value that was sent after the scrape completed, or that a node reported as not stored.
 * </ul>
 *
 * <p>Likewise, the log index of successive scrapes must never decrease, and an index must have the same state hash on
 * all nodes.
 */
public final class History {
    private static final int VIOLATIONS_MAX = 20;

    private final Map<String, Register> registers = new ConcurrentHashMap<>();
    private final Map<String, Long> highestScraped = new ConcurrentHashMap<>();
    private final AtomicLong highestIndex = new AtomicLong(-1);
    private final Map<Long, String> hashes = new ConcurrentHashMap<>();
    private final AtomicLong scrapes = new AtomicLong();
    private final AtomicLong invalidScrapes = new AtomicLong();
    private final List<String> firstViolations = new ArrayList<>();

    /** The minimum series values and log index that a scrape must return, captured just before the scrape starts. */
    static final class LowerBounds {
        private final long startNanos = System.nanoTime();
        private final Map<String, Long> acknowledged = new HashMap<>();
        private final Map<String, Long> highestScraped;
        private final long index;

        private LowerBounds(History history) {
            history.registers.forEach((series, register) -> acknowledged.put(series, register.lastAcknowledgedValue()));
            this.highestScraped = new HashMap<>(history.highestScraped);
            this.index = history.highestIndex.get();
        }
    }

    void add(Register register) {
        registers.put(register.series(), register);
    }

    Iterable<Register> registers() {
        return registers.values();
    }

    /** Captures the minimum values that a scrape must return. Call this before sending the scrape request. */
    LowerBounds captureLowerBounds() {
        return new LowerBounds(this);
    }

    /** Checks a successful (200) scrape for linearizability, and records any violation. */
    void checkScrape(String node, LowerBounds bounds, Response scrape) {
        ScrapeCheck check = new ScrapeCheck(node, bounds, scrape);
        check.run();
        scrapes.incrementAndGet();
        if (!check.violations.isEmpty()) {
            invalidScrapes.incrementAndGet();
            synchronized (firstViolations) {
                if (firstViolations.size() < VIOLATIONS_MAX) {
                    firstViolations.add(check.toString());
                }
            }
        }
    }

    /** Returns the number of scrapes checked. */
    public long scrapeCount() {
        return scrapes.get();
    }

    /** Returns the number of scrapes that violated linearizability. */
    public long invalidScrapeCount() {
        return invalidScrapes.get();
    }

    /** Returns descriptions of the first few scrapes that violated linearizability. */
    public List<String> firstViolations() {
        synchronized (firstViolations) {
            return List.copyOf(firstViolations);
        }
    }

    /** Returns the linearizability violations in the samples that a local Prometheus has stored for a pushed series. */
    public List<String> findViolations(Prometheus.Series stored) {
        Map<String, String> labels = new TreeMap<>(stored.labels());
        String name = labels.remove("__name__");
        labels.put("instance", ""); // Prometheus drops empty labels
        String series = labels.entrySet().stream()
                .map(label -> label.getKey() + "=\"" + label.getValue() + "\"")
                .collect(Collectors.joining(",", name + "{", "}"));
        Register register = registers.get(series);
        if (register == null) {
            return List.of(series + ", which nobody pushed");
        }
        List<String> violations = new ArrayList<>();
        long highestValue = 0;
        for (Prometheus.Sample sample : stored.samples()) {
            long value = (long) sample.value();
            // Prometheus may move a scrape timestamp slightly earlier to align it, but never later.
            long minimum = Math.max(highestValue, register.valueAcknowledgedBefore(sample.millis()));
            if (value < minimum || value > register.lastSentValue()) {
                violations.add("%s is %d at %d, where %d had been acknowledged or shown, and %d was sent last"
                        .formatted(series, value, sample.millis(), minimum, register.lastSentValue()));
            }
            highestValue = Math.max(highestValue, value);
        }
        return violations;
    }

    /** Checks one scrape for linearizability, and collects the violations. */
    private final class ScrapeCheck {
        private final String node;
        private final LowerBounds bounds;
        private final Response scrape;
        private final Exposition exposition;
        private final List<String> violations = new ArrayList<>();

        ScrapeCheck(String node, LowerBounds bounds, Response scrape) {
            this.node = node;
            this.bounds = bounds;
            this.scrape = scrape;
            this.exposition = Exposition.parse(scrape.text());
        }

        void run() {
            bounds.acknowledged.forEach(
                    (series, minimum) -> checkAtLeast(series, minimum, "was acknowledged before it began"));
            bounds.highestScraped.forEach(
                    (series, minimum) -> checkAtLeast(series, minimum, "had been shown before it began"));
            registers.forEach(this::checkValueWasSent);
            scrape.headers()
                    .firstValue("Quorumgate-Applied-Index")
                    .map(Long::valueOf)
                    .ifPresent(this::checkIndexAndHash);
        }

        private void checkAtLeast(String series, long minimum, String reason) {
            if (scrapedValue(series) < minimum) {
                violations.add("%s is %d, but %d %s".formatted(series, scrapedValue(series), minimum, reason));
            }
        }

        private void checkValueWasSent(String series, Register register) {
            long value = scrapedValue(series);
            if (value > register.lastSentValue()) {
                violations.add("%s is %d, which nobody sent".formatted(series, value));
            }
            if (register.wasRejected(value)) {
                violations.add("%s is %d, which was answered with 503: not stored".formatted(series, value));
            }
            highestScraped.merge(series, value, Math::max);
        }

        private void checkIndexAndHash(long index) {
            if (index < bounds.index) {
                violations.add("log index %d, where an earlier scrape showed %d".formatted(index, bounds.index));
            }
            highestIndex.accumulateAndGet(index, Math::max);
            String hash = scrape.header("Quorumgate-State-Hash");
            String previousHash = hashes.putIfAbsent(index, hash);
            if (previousHash != null && !previousHash.equals(hash)) {
                violations.add("state hash %s at log index %d, where another scrape showed %s"
                        .formatted(hash, index, previousHash));
            }
        }

        private long scrapedValue(String series) {
            Double value = exposition.samples().get(series);
            return value == null ? 0 : value.longValue();
        }

        @Override
        public String toString() {
            long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - bounds.startNanos);
            return "scrape of %s, begun %d ms earlier: %s%s"
                    .formatted(
                            node,
                            age,
                            violations.get(0),
                            violations.size() == 1 ? "" : ", and " + (violations.size() - 1) + " more");
        }
    }
}
