package dev.quorumgate.state.runs;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The result of one run of a group, as reported by a ping, a push or a process's OTLP exports. Times are Unix
 * nanoseconds.
 *
 * @param startNanos the start time, or 0 if the start was not reported
 * @param id the result of {@link #hashRunId} or {@link #idFromIdempotencyKey}, or 0 if the run has no ID
 * @param value the exit code, or the value that met the failure condition. For {@link Kind#EXPORTED}, the Unix seconds
 *     at which the process's values last changed, or 0 if unknown
 * @param detail the failure condition, the reason for the refusal, or why a ping's result could not be read. A
 *     reason is in its {@linkplain Reason#stored stored} form
 * @param source the client's address
 * @param host the host name that the client reported, possibly empty
 */
public record Run(
        Kind kind, long timeNanos, long startNanos, long id, double value, String detail, String source, String host) {
    /** How a run was reported, and its outcome. The codes are persisted, and are part of the state hash. */
    public enum Kind {
        /** A ping has reported an exit code, which is 0 for a success. */
        EXITED(0),
        /** A ping has reported a failure without an exit code. */
        FAILED(1),
        /** A pushed value has met a condition of {@code failed_when}. */
        CONDITION_MET(2),
        REFUSED(3),
        /** A successful push followed a push that was rejected or met a failure condition. */
        RECOVERED(4),
        /** A ping could not create its group. */
        PING_REFUSED(5),
        /** A process's exports meet no failure condition. */
        EXPORTED(6),
        /** A process's exports meet a failure condition. */
        EXPORTED_FAILURE(7),
        /**
         * A process's exports meet a failure condition because a counter is still too low. The run fails once the
         * process stops exporting.
         */
        EXPORTED_TOO_LITTLE(8);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Returns the kind with this code; empty if it is unknown. */
        public static Optional<Kind> of(int code) {
            return Stream.of(values()).filter(kind -> kind.code == code).findAny();
        }
    }

    public Run(Kind kind, long timeNanos, long startNanos, long id, double value, String detail, String source) {
        this(kind, timeNanos, startNanos, id, value, detail, source, "");
    }

    public Run withHost(String otherHost) {
        return new Run(kind, timeNanos, startNanos, id, value, detail, source, otherHost);
    }

    /** Returns a copy of a successful export's run that records when the process's values last changed. */
    public Run withProgressAt(long seconds) {
        return new Run(kind, timeNanos, startNanos, id, (double) seconds, detail, source, host);
    }

    /** Returns when a process's values last changed, in Unix seconds, or 0 if unknown. */
    public long progressSeconds() {
        return kind == Kind.EXPORTED ? (long) value : 0;
    }

    public static Run ofPush(Kind kind, long timeNanos, double value, String detail, String source) {
        return new Run(kind, timeNanos, 0, 0, value, detail, source);
    }

    /** Hashes the run ID with which a client pairs its start and end pings. The result is always odd. */
    public static long hashRunId(String runId) {
        return Hash64.of(runId) | 1;
    }

    /**
     * Derives an ID from an idempotency key. The ID is always even, so it identifies retries of an end ping but matches
     * no start ping.
     */
    public static long idFromIdempotencyKey(UUID key) {
        return key.getMostSignificantBits() << 1;
    }

    public static boolean isClientRunId(long id) {
        return (id & 1) == 1;
    }

    /** Returns the reason for a refusal or for an unreadable result, which older runs no longer have. */
    public Reason reason() {
        return new Reason(detail);
    }

    public boolean isPing() {
        return kind == Kind.EXITED || kind == Kind.FAILED;
    }

    public boolean isExport() {
        return kind == Kind.EXPORTED || kind == Kind.EXPORTED_FAILURE || kind == Kind.EXPORTED_TOO_LITTLE;
    }

    public boolean isFailure() {
        return kind == Kind.EXITED ? value != 0 : kind != Kind.RECOVERED && kind != Kind.EXPORTED;
    }

    public Optional<Duration> duration() {
        return startNanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(timeNanos - startNanos));
    }

    /** Returns the start time if known, and otherwise the end time. */
    public long startOrEndNanos() {
        return startNanos == 0 ? timeNanos : startNanos;
    }

    /** Returns a copy without the detail and source strings, which only the most recent runs need. */
    Run withoutDetails() {
        return detail.isEmpty() && source.isEmpty()
                ? this
                : new Run(kind, timeNanos, startNanos, id, value, "", "", host);
    }

    long hash() {
        long hash = Hash64.mix(Hash64.mix(Hash64.mix(kind.code, timeNanos), startNanos), id);
        hash = host.isEmpty() ? hash : Hash64.mix(hash, Hash64.of(host));
        return Hash64.mix(
                Hash64.mix(Hash64.mix(hash, Double.doubleToLongBits(value)), Hash64.of(detail)), Hash64.of(source));
    }
}
