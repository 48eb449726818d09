package dev.quorumgate.gateway.jobs.model;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a group's run or push failed.
 *
 * @param timeNanos the time of the failure, or the start of an unfinished run, in Unix nanoseconds
 * @param explanation why it failed, of which {@link #redact} leaves only what a client may see
 * @param source the client's address, or empty if unknown or hidden
 * @param output the tail of the run's output, or empty if there is none
 * @param host the host name sent by the client; may be empty
 */
public record FailureCause(
        Cause cause, GroupingKey key, long timeNanos, Reason explanation, String source, String output, String host) {

    /** The exit codes with which shells report the signals that have the same number on all systems. */
    private static final Map<Long, String> SIGNALS = Map.of(
            129L,
            " (SIGHUP)",
            130L,
            " (SIGINT)",
            131L,
            " (SIGQUIT)",
            134L,
            " (SIGABRT)",
            137L,
            " (SIGKILL)",
            139L,
            " (SIGSEGV)",
            141L,
            " (SIGPIPE)",
            143L,
            " (SIGTERM)");

    /** The category of a failure, as shown in an alert's {@code cause} label. */
    public enum Cause {
        REFUSED,
        CONDITION,
        EXIT_CODE,
        UNFINISHED,
        SCHEDULE;

        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static FailureCause of(GroupingKey key, Group.Failure failure) {
        return new FailureCause(Cause.REFUSED, key, failure.timeNanos(), failure.reason(), failure.source(), "", "");
    }

    public static FailureCause of(GroupingKey key, Run failedRun, String output) {
        Cause cause = failedRun.isPing()
                ? Cause.EXIT_CODE
                : failedRun.kind() == Run.Kind.CONDITION_MET || failedRun.isExport() ? Cause.CONDITION : Cause.REFUSED;
        return new FailureCause(
                cause,
                key,
                failedRun.timeNanos(),
                formatReason(failedRun),
                failedRun.source(),
                output,
                failedRun.host());
    }

    public static FailureCause of(GroupingKey key, FailureCondition.Match match, long pushedAtNanos) {
        List<Label> seriesLabels = match.labels().stream()
                .filter(label -> !key.hasLabel(label.name()) && !label.value().isEmpty())
                .toList();
        String series = match.condition().metric()
                + (seriesLabels.isEmpty() ? "" : Utf16.truncate(Label.format(seriesLabels), 200));
        return new FailureCause(
                Cause.CONDITION,
                key,
                pushedAtNanos,
                Reason.ofPublic(series + " is " + formatNumber(match.value()) + " (failed_when: "
                        + match.condition().text() + ")"),
                "",
                "",
                "");
    }

    public static FailureCause forLastSuccessGauge(Group group, String reason) {
        return new FailureCause(
                Cause.CONDITION,
                group.key(),
                group.pushTimeNanos(),
                Reason.ofPublic(reason + " (last_success)"),
                "",
                "",
                "");
    }

    public static FailureCause forUnfinishedRun(GroupingKey key, PingHistory.Start start, Duration limit, String log) {
        return new FailureCause(
                Cause.UNFINISHED,
                key,
                start.timeNanos(),
                Reason.ofPublic("the run did not finish within " + Quantities.formatShortDuration(limit)),
                "",
                log,
                start.host());
    }

    public static FailureCause forHungProcess(GroupingKey key, Run process, String predicate) {
        return new FailureCause(
                Cause.UNFINISHED,
                key,
                process.startOrEndNanos(),
                Reason.ofPublic("the process " + predicate),
                "",
                "",
                process.host());
    }

    public static FailureCause forInvalidSchedule(GroupingKey key, RunHistory.RecordedWarning error) {
        return new FailureCause(
                Cause.SCHEDULE,
                key,
                error.timeNanos(),
                Reason.of(
                        "the ping's schedule is invalid: %s",
                        error.warning().detail().orInput("the details are hidden")),
                "",
                "",
                "");
    }

    /** Formats the reason for a failed run. Older runs no longer have their detail message. */
    private static Reason formatReason(Run failedRun) {
        String value = formatNumber(failedRun.value());
        boolean hasDetail = !failedRun.detail().isEmpty();
        return switch (failedRun.kind()) {
            case EXITED ->
                failedRun.isFailure()
                        ? Reason.ofPublic("exit code " + value + SIGNALS.getOrDefault((long) failedRun.value(), ""))
                        : Reason.of("the run succeeded only after its time limit");
            case FAILED ->
                hasDetail
                        ? failedRun.reason().orInput("cannot read the ping's result")
                        : Reason.of("the job reported a failure");
            case CONDITION_MET ->
                Reason.ofPublic("the value " + value + " was pushed (failed_when"
                        + (hasDetail ? ": " + failedRun.detail() : "") + ")");
            case REFUSED -> hasDetail ? failedRun.reason() : Reason.of("the push was rejected");
            case PING_REFUSED ->
                Reason.of("a ping could not create its group; see the Refused pushes page for the reason");
            case EXPORTED_FAILURE, EXPORTED_TOO_LITTLE ->
                Reason.ofPublic("the process has reported " + value + " (failed_when: " + failedRun.detail() + ")");
            case RECOVERED, EXPORTED -> Reason.NONE;
        };
    }

    private static String formatNumber(double value) {
        return value == (double) (long) value ? Long.toString((long) value) : Double.toString(value);
    }

    public String reason() {
        return explanation.text();
    }

    /** Returns whether the failure explains why no run was reported. */
    public boolean explainsMissingRun() {
        return cause == Cause.UNFINISHED || cause == Cause.REFUSED;
    }

    /** Returns what the redactor's client may see of this failure. */
    public FailureCause redact(Redactor redactor) {
        return new FailureCause(
                cause,
                key,
                timeNanos,
                explanation.isPublic() ? explanation : Reason.ofPublic(redactor.redactReason(key, explanation)),
                redactor.redactAddress(key, source),
                redactor.redactOutput(key, output),
                host);
    }

    /** Returns the later of two failures, or the first argument if they are simultaneous. */
    public static FailureCause mostRecent(@Nullable FailureCause first, FailureCause second) {
        return first != null && first.timeNanos >= second.timeNanos ? first : second;
    }
}
