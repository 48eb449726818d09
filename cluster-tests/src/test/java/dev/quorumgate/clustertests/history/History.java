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
    private static final int WRONGS_KEPT = 20;

    private final Map<String, Register> registers = new ConcurrentHashMap<>();
    private final Map<String, Long> seen = new ConcurrentHashMap<>();
    private final AtomicLong indexSeen = new AtomicLong(-1);
    private final Map<Long, String> hashes = new ConcurrentHashMap<>();
    private final AtomicLong scrapes = new AtomicLong();
    private final AtomicLong wrongScrapes = new AtomicLong();
    private final List<String> firstWrongs = new ArrayList<>();

    /** The minimum series values and log index that a scrape must return, captured just before the scrape starts. */
    static final class Floor {
        private final long begunNanos = System.nanoTime();
        private final Map<String, Long> acknowledged = new HashMap<>();
        private final Map<String, Long> seen;
        private final long index;

        private Floor(History history) {
            history.registers.forEach((series, register) -> acknowledged.put(series, register.acknowledged()));
            this.seen = new HashMap<>(history.seen);
            this.index = history.indexSeen.get();
        }
    }

    void add(Register register) {
        registers.put(register.series(), register);
    }

    Iterable<Register> registers() {
        return registers.values();
    }

    /** Captures the minimum values that a scrape must return. Call this before sending the scrape request. */
    Floor floor() {
        return new Floor(this);
    }

    /** Checks a successful (200) scrape for linearizability, and records any violation. */
    void judge(String node, Floor floor, Response scrape) {
        Judgement judgement = new Judgement(node, floor, scrape);
        judgement.pass();
        scrapes.incrementAndGet();
        if (!judgement.wrong.isEmpty()) {
            wrongScrapes.incrementAndGet();
            synchronized (firstWrongs) {
                if (firstWrongs.size() < WRONGS_KEPT) {
                    firstWrongs.add(judgement.toString());
                }
            }
        }
    }

    /** Returns the number of scrapes checked. */
    public long scrapes() {
        return scrapes.get();
    }

    /** Returns the number of scrapes that violated linearizability. */
    public long wrongScrapes() {
        return wrongScrapes.get();
    }

    /** Returns descriptions of the first few scrapes that violated linearizability. */
    public List<String> firstWrongs() {
        synchronized (firstWrongs) {
            return List.copyOf(firstWrongs);
        }
    }

    /** Returns the linearizability violations in the samples that a local Prometheus has stored for a pushed series. */
    public List<String> judge(Prometheus.Series stored) {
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
        List<String> wrong = new ArrayList<>();
        long shown = 0;
        for (Prometheus.Sample sample : stored.samples()) {
            long value = (long) sample.value();
            // Prometheus may move a scrape timestamp slightly earlier to align it, but never later.
            long least = Math.max(shown, register.acknowledgedBefore(sample.millis()));
            if (value < least || value > register.sent()) {
                wrong.add("%s is %d at %d, where %d had been acknowledged or shown, and %d was sent last"
                        .formatted(series, value, sample.millis(), least, register.sent()));
            }
            shown = Math.max(shown, value);
        }
        return wrong;
    }

    /** Checks one scrape for linearizability, and collects the violations. */
    private final class Judgement {
        private final String node;
        private final Floor floor;
        private final Response scrape;
        private final Exposition shown;
        private final List<String> wrong = new ArrayList<>();

        Judgement(String node, Floor floor, Response scrape) {
            this.node = node;
            this.floor = floor;
            this.scrape = scrape;
            this.shown = Exposition.parse(scrape.text());
        }

        void pass() {
            floor.acknowledged.forEach((series, least) -> atLeast(series, least, "was acknowledged before it began"));
            floor.seen.forEach((series, least) -> atLeast(series, least, "had been shown before it began"));
            registers.forEach(this::wasSent);
            scrape.headers()
                    .firstValue("Quorumgate-Applied-Index")
                    .map(Long::valueOf)
                    .ifPresent(this::fitsIndex);
        }

        private void atLeast(String series, long least, String because) {
            if (value(series) < least) {
                wrong.add("%s is %d, but %d %s".formatted(series, value(series), least, because));
            }
        }

        private void wasSent(String series, Register register) {
            long value = value(series);
            if (value > register.sent()) {
                wrong.add("%s is %d, which nobody sent".formatted(series, value));
            }
            if (register.wasRefused(value)) {
                wrong.add("%s is %d, which was answered with 503: not stored".formatted(series, value));
            }
            seen.merge(series, value, Math::max);
        }

        private void fitsIndex(long index) {
            if (index < floor.index) {
                wrong.add("log index %d, where an earlier scrape showed %d".formatted(index, floor.index));
            }
            indexSeen.accumulateAndGet(index, Math::max);
            String hash = scrape.header("Quorumgate-State-Hash");
            String known = hashes.putIfAbsent(index, hash);
            if (known != null && !known.equals(hash)) {
                wrong.add(
                        "state hash %s at log index %d, where another scrape showed %s".formatted(hash, index, known));
            }
        }

        private long value(String series) {
            Double value = shown.samples().get(series);
            return value == null ? 0 : value.longValue();
        }

        @Override
        public String toString() {
            long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - floor.begunNanos);
            return "scrape of %s, begun %d ms earlier: %s%s"
                    .formatted(
                            node, age, wrong.get(0), wrong.size() == 1 ? "" : ", and " + (wrong.size() - 1) + " more");
        }
    }
}
