package dev.quorumgate.gateway.delete;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.rules.RuleValueParser;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A request to pause or resume a job or one of its checks.
 *
 * @param duration how long the pause lasts, or zero to resume
 */
public record PauseRequest(JobTarget target, Duration duration, String note) {
    public static final String DURATION = "for";
    public static final String NOTE = "note";

    private static final Duration DURATION_MAX = Duration.ofDays(365);
    private static final int NOTE_LENGTH_MAX = 200;

    /**
     * What a request has changed.
     *
     * @param until the end of the pause, or empty after resuming
     */
    public record Result(int checks, Optional<Instant> until) {}

    public static PauseRequest pause(JobTarget target, String duration, String note) {
        Duration length = RuleValueParser.parseDuration(duration.strip())
                .filter(time -> !time.isZero() && time.compareTo(DURATION_MAX) <= 0)
                .orElseThrow(() -> RequestException.invalidParameter(
                        DURATION, "a pause needs a duration from 1s to 365d, such as 90m, 12h or 3d"));
        if (note.length() > NOTE_LENGTH_MAX) {
            throw RequestException.invalidParameter(NOTE, "a note is limited to " + NOTE_LENGTH_MAX + " characters");
        }
        return new PauseRequest(
                target, length, ControlCharacters.escape(note.strip().replaceAll("\\s+", " ")));
    }

    public static PauseRequest resume(JobTarget target) {
        return new PauseRequest(target, Duration.ZERO, "");
    }

    boolean isResume() {
        return duration.isZero();
    }
}
