package dev.quorumgate.gateway.jobs.model;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a group's run or push failed.
 *
 * @param timeNanos the time of the failure, or the start of an unfinished run, in Unix nanoseconds
 * @param reason a human-readable explanation
 * @param source the client's address, or empty if unknown
 * @param output the tail of the run's output, or empty if there is none
 * @param host the host name sent by the client; may be empty
 */
public record FailureCause(
        Cause cause, GroupingKey key, long timeNanos, String reason, String source, String output, String host) {

    /** The category of a failure, as shown in an alert's {@code cause} label. */
    public enum Cause {
        REFUSED,
        CONDITION,
        EXIT_CODE,
        UNFINISHED;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static FailureCause of(GroupingKey key, Group.Failure failure) {
        return new FailureCause(Cause.REFUSED, key, failure.timeNanos(), failure.reason(), failure.source(), "", "");
    }

    public static FailureCause of(GroupingKey key, Run failed, String output) {
        Cause cause = failed.isPing()
                ? Cause.EXIT_CODE
                : failed.kind() == Run.Kind.CONDITION_MET || failed.isOfProcess() ? Cause.CONDITION : Cause.REFUSED;
        return new FailureCause(
                cause, key, failed.timeNanos(), reasonOf(failed), failed.source(), output, failed.host());
    }

    public static FailureCause of(GroupingKey key, FailureCondition.Match match, long pushedAtNanos) {
        List<Label> own = match.labels().stream()
                .filter(label -> !key.has(label.name()) && !label.value().isEmpty())
                .toList();
        String series = match.condition().metric() + (own.isEmpty() ? "" : Utf16.cut(Label.format(own), 200));
        return new FailureCause(
                Cause.CONDITION,
                key,
                pushedAtNanos,
                series + " is " + number(match.value()) + " (failed_when: "
                        + match.condition().text() + ")",
                "",
                "",
                "");
    }

    public static FailureCause ofGauge(Group group, String reason) {
        return new FailureCause(
                Cause.CONDITION, group.key(), group.pushTimeNanos(), reason + " (last_success)", "", "", "");
    }

    public static FailureCause unfinished(GroupingKey key, PingHistory.Start start, Duration limit, String log) {
        return new FailureCause(
                Cause.UNFINISHED,
                key,
                start.timeNanos(),
                "the run did not finish within " + Quantities.shortText(limit),
                "",
                log,
                start.host());
    }

    /** Formats the reason for a failed run. Older runs no longer have their detail message. */
    private static String reasonOf(Run failed) {
        return switch (failed.kind()) {
            case EXITED -> "exit code " + (long) failed.value();
            case FAILED -> "the job reported a failure";
            case CONDITION_MET ->
                "the value " + number(failed.value()) + " was pushed (failed_when"
                        + (failed.detail().isEmpty() ? "" : ": " + failed.detail()) + ")";
            case REFUSED -> failed.detail().isEmpty() ? "the push was rejected" : failed.detail();
            case PING_REFUSED -> "a ping could not create its group; see the Refused pushes page for the reason";
            case EXPORTED_FAILURE, EXPORTED_TOO_LITTLE ->
                "the process has reported " + number(failed.value()) + " (failed_when: " + failed.detail() + ")";
            case RECOVERED, EXPORTED -> "";
        };
    }

    private static String number(double value) {
        return value == (double) (long) value ? Long.toString((long) value) : Double.toString(value);
    }

    /** Returns the later of two failures, or the first argument if they are simultaneous. */
    public static FailureCause later(@Nullable FailureCause one, FailureCause other) {
        return one != null && one.timeNanos >= other.timeNanos ? one : other;
    }
}
