package dev.quorumgate.cluster.alarms;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Whether pushes are refused for lack of space. The leader decides that, and followers hear it from the leader. Calls may
 * overlap.
 */
public final class PushAdmission {
    /** The leader repeats its decision every second. After this time without one, it is unknown. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile Optional<String> own = Optional.empty();
    private volatile Decision received = new Decision(false, -1, System.nanoTime());

    private volatile Optional<EntryLimit> entryLimit = Optional.empty();

    /** The limits that all voters support; the format is 0 if one of them does not answer. */
    record EntryLimit(int bytes, String smallest, int format) {}

    private record Decision(boolean refused, long term, long atNanos) {}

    /**
     * Why this leader refuses an entry of this size. Members may have different limits for pushes, and an entry that a
     * member cannot store would prevent it from storing any later one.
     */
    public Optional<String> refusesEntryBecause(int bytes) {
        return entryLimit
                .filter(limit -> bytes > limit.bytes)
                .map(limit -> "it takes " + bytes + " bytes in the log, and node " + limit.smallest + " can store "
                        + limit.bytes + "; push less at a time, or give all nodes the same --push.max-body-size");
    }

    /** Whether this leader knows the limits of the others. */
    public boolean knowsEntryLimits() {
        return entryLimit.isPresent();
    }

    /** The highest format of log entries that all voters can read; 0 if this node does not lead, or does not know. */
    public int commonFormat() {
        return entryLimit.map(EntryLimit::format).orElse(0);
    }

    void limitEntries(EntryLimit limit) {
        entryLimit = Optional.of(limit);
    }

    /** The limits are unknown: the other voters have to be asked, or another node leads. */
    void forgetEntryLimits() {
        entryLimit = Optional.empty();
    }

    /** Why this leader refuses pushes; empty if it does not, or if this node does not lead. */
    public Optional<String> refusesPushesBecause() {
        return own;
    }

    /** Whether pushes are refused, as far as this node knows. */
    public boolean refusesPushes() {
        Decision latest = received;
        return own.isPresent() || (latest.refused && System.nanoTime() - latest.atNanos < VALID_NANOS);
    }

    void decide(Optional<String> refusal) {
        own = refusal;
    }

    /** Records the decision of the leader. A decision from an earlier term is ignored. */
    public synchronized void receive(boolean refused, long term) {
        if (term >= received.term) {
            received = new Decision(refused, term, System.nanoTime());
        }
    }
}
