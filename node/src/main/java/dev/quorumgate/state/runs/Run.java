package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The result of one run of a group, from a ping, a push or the exports of a process. Times are Unix nanoseconds.
 *
 * @param startNanos 0 if the start was not reported
 * @param id from {@link #idOfRun} or {@link #idOfRequest}; 0 for none
 * @param value the exit code, or the value that met the condition
 * @param detail the condition, or the reason for the refusal
 * @param source address of the client
 * @param host as the client has named it; it may be empty
 */
public record Run(
        Kind kind, long timeNanos, long startNanos, long id, double value, String detail, String source, String host) {
    /** The state hash and the store have the codes of these. */
    public enum Kind {
        /** A ping has reported an exit code, which is 0 for a success. */
        EXITED(0),
        /** A ping has reported a failure without an exit code. */
        FAILED(1),
        /** A pushed value has met a condition of {@code failed_when}. */
        CONDITION_MET(2),
        REFUSED(3),
        /** A push had neither of these two problems, unlike the one before it. */
        RECOVERED(4),
        /** A ping could not create its group. */
        PING_REFUSED(5),
        /** The exports of one process, which meet no condition. */
        EXPORTED(6),
        /** The same if they meet one. */
        EXPORTED_FAILURE(7),
        /** The same if a count is too low so far. That is a failure once the process is silent. */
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

    public Run on(String otherHost) {
        return new Run(kind, timeNanos, startNanos, id, value, detail, source, otherHost);
    }

    public static Run ofPush(Kind kind, long timeNanos, double value, String detail, String source) {
        return new Run(kind, timeNanos, 0, 0, value, detail, source);
    }

    /** Returns the id for the text with which a client pairs a start and its end. It is odd. */
    public static long idOfRun(String text) {
        return Hash64.of(text) | 1;
    }

    /** Returns the id for an idempotency key. It is even: it marks the retries of an end, but no start has it. */
    public static long idOfRequest(UUID key) {
        return key.getMostSignificantBits() << 1;
    }

    public static boolean isIdOfRun(long id) {
        return (id & 1) == 1;
    }

    public boolean isPing() {
        return kind == Kind.EXITED || kind == Kind.FAILED;
    }

    public boolean isOfProcess() {
        return kind == Kind.EXPORTED || kind == Kind.EXPORTED_FAILURE || kind == Kind.EXPORTED_TOO_LITTLE;
    }

    public boolean isFailure() {
        return kind == Kind.EXITED ? value != 0 : kind != Kind.RECOVERED && kind != Kind.EXPORTED;
    }

    public Optional<Duration> duration() {
        return startNanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(timeNanos - startNanos));
    }

    /** Returns the time of the start if that is known, or else that of the end. */
    public long beginNanos() {
        return startNanos == 0 ? timeNanos : startNanos;
    }

    /** Only the latest runs need their texts. */
    Run withoutTexts() {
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
