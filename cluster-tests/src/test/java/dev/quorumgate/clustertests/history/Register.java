package dev.quorumgate.clustertests.history;

import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Models a pushed series as a single-writer register, to which one client pushes the values 1, 2, 3 … in order. Only
 * that client's thread writes; any thread may read.
 *
 * <p>After a push with an unknown outcome, the client abandons the series, because that push may be applied at any
 * later time.
 */
final class Register {
    private final String series;
    private final String pushTimeSeries;
    private final String group;
    private final Set<Long> rejectedValues = ConcurrentHashMap.newKeySet();
    /** Maps each response time, in Unix milliseconds, to the latest value acknowledged at that time. */
    private final NavigableMap<Long, Long> acknowledgedAt = new ConcurrentSkipListMap<>();

    private volatile long sent;
    private volatile long acknowledged;
    private volatile boolean hasUnknownOutcome;
    private volatile @Nullable PushWindow window;

    /** The request and response times of an acknowledged push. */
    record PushWindow(Instant lastSentValue, Instant responded) {}

    /**
     * Creates the register for one of a client's groups. {@code part} is a per-client sequence number, which
     * distinguishes a new register from the abandoned register that it replaces.
     */
    Register(String load, int client, int group, int part) {
        String labels = "client=\"" + client + "\",group=\"" + group + "\",instance=\"\",job=\"" + load + "\",part=\""
                + part + "\"";
        this.series = "load_value{" + labels + "}";
        this.pushTimeSeries = "push_time_seconds{" + labels + "}";
        this.group = "/job/" + load + "/client/" + client + "/group/" + group + "/part/" + part;
    }

    /** Returns the series name and labels as they appear in a scrape. */
    String series() {
        return series;
    }

    String pushTimeSeries() {
        return pushTimeSeries;
    }

    /** Returns the grouping key as a push URL path. */
    String groupPath() {
        return group;
    }

    /** Returns the next value to push, and records it as sent. */
    long beginPush() {
        long value = sent + 1;
        sent = value;
        return value;
    }

    void acknowledge(Instant sentAt, Instant respondedAt) {
        window = new PushWindow(sentAt, respondedAt);
        acknowledged = sent;
        acknowledgedAt.put(respondedAt.toEpochMilli(), sent);
    }

    void recordUnknownOutcome() {
        hasUnknownOutcome = true;
    }

    /** Records that a node rejected the last push, so its value must never be stored. */
    void recordRejection() {
        rejectedValues.add(sent);
    }

    boolean wasRejected(long value) {
        return rejectedValues.contains(value);
    }

    boolean hasUnknownOutcome() {
        return hasUnknownOutcome;
    }

    /** Returns the last value sent. No scrape may return a higher value. */
    long lastSentValue() {
        return sent;
    }

    /**
     * Returns the last acknowledged value, or 0 if there is none. A read that starts now must return at least this
     * value.
     */
    long lastAcknowledgedValue() {
        return acknowledged;
    }

    /** Returns the last value acknowledged before the given Unix time in milliseconds, or 0 if there is none. */
    long valueAcknowledgedBefore(long millis) {
        Map.Entry<Long, Long> last = acknowledgedAt.lowerEntry(millis);
        return last == null ? 0 : last.getValue();
    }

    @Nullable
    PushWindow lastPushWindow() {
        return window;
    }
}
