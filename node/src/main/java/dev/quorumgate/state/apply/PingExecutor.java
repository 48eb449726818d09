package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies a ping by updating its group's run history and the {@link PingGauges} gauges that expose it. Single-use. */
final class PingExecutor {

    private static final String FORBIDDEN_RUN_LABELS = "run_labels would join groups to which this user may not push";

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Command.Ping ping;
    private final GroupingKey key;
    private final Map<PingGauges, Double> gaugeValues = new EnumMap<>(PingGauges.class);

    PingExecutor(EntryContext entry, Caller caller, Command.Ping ping) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.ping = ping;
        this.key = entry.totals().resolveTargetKey(ping.key());
    }

    Outcome apply() {
        Optional<Reason> lengthError = delta.checkKeyLength(key);
        if (lengthError.isPresent()) {
            return new Outcome.Rejected(Outcome.Cause.TOO_LARGE, lengthError.get(), 0);
        }
        Group current = delta.groupOrEmpty(key, caller.sequence());
        Group previous = current.toBuilder()
                .runs(entry.history().runsOf(current))
                .runIntervals(entry.history().runIntervalsOf(current))
                .build();
        PingHistory pings = previous.runs().pings();
        String host = entry.format().supportsRunHosts() ? ping.host() : "";
        PingHistory.Start start = new PingHistory.Start(entry.timeNanos(), ping.runId(), host);
        String reason = entry.format().recordsPingMistakes()
                ? entry.format().toStored(ping.failureReason()).stored()
                : "";
        long logRunId = entry.format().separatesOutputByRun() && Run.isClientRunId(ping.runId()) ? ping.runId() : 0;
        Run end = ping.signal() == Command.Signal.FAIL
                ? new Run(Run.Kind.FAILED, entry.timeNanos(), 0, ping.runId(), 1, reason, ping.source())
                : new Run(Run.Kind.EXITED, entry.timeNanos(), 0, ping.runId(), ping.exitCode(), "", ping.source());
        boolean isRetry = ping.signal().isRunEnd()
                ? pings.isDuplicate(end)
                : ping.signal() == Command.Signal.START && pings.isDuplicate(start);
        if (isRetry
                && !(entry.format().detectsReusedRunIds()
                        && pings.isRunIdReused(end, ping.signal().isRunEnd()))) {
            return Outcome.ACCEPTED;
        }
        RunHistory runs = switch (ping.signal()) {
            case START -> {
                gaugeValues.put(PingGauges.START, PushTimeGauges.toSeconds(entry.timeNanos()));
                yield previous.runs()
                        .with(pings.releaseRunId(start.id()).withStart(start).appendLog(ping.output(), logRunId));
            }
            case LOG -> previous.runs().with(pings.appendLog(ping.output(), logRunId));
            case EXIT, FAIL ->
                recordRunEnd(
                        previous.runs(),
                        pings.appendLog(ping.output(), logRunId).withEnd(end.withHost(host)));
        };
        Refusal refusal = new PushCheck(delta, ping.checked(), ping.limits())
                .applyOrRollBack(key, () -> writeRunGauges(previous, runs));
        Group stored = delta.group(key);
        if (stored == null) {
            entry.runRecorder()
                    .recordRefusal(
                            key,
                            Run.ofPush(Run.Kind.PING_REFUSED, entry.timeNanos(), 0, "", ping.source()),
                            caller.userNames());
            return Objects.requireNonNull(refusal).toOutcome(0);
        }
        runs.pings()
                .lastFinishedRun()
                .filter(run -> ping.signal().isRunEnd() && (run.isFailure() || hasExceededLimit(run, runs)))
                .ifPresent(failure -> entry.history()
                        .failures()
                        .add(key, failure, failure.isFailure() ? runs.pings().output() : ""));
        return recordRunAndSettings(stored, runs, refusal);
    }

    /** A run that succeeds too late has counted as a failure in the meantime. */
    private boolean hasExceededLimit(Run run, RunHistory runs) {
        return entry.format().keepsFailureHistory()
                && run.duration()
                        .flatMap(duration -> JobRunCounters.findConfiguredLimit(
                                        key, runs.settings(), delta.rules().document(), delta.matcher())
                                .filter(limit -> duration.compareTo(limit) > 0))
                        .isPresent();
    }

    /** Stores the run history and the ping settings, and returns the ping's outcome. */
    private Outcome recordRunAndSettings(Group stored, RunHistory runs, @Nullable Refusal refusal) {
        JobSettings settings = entry.format().supportsGroupPingSettings()
                ? ping.settings()
                : ping.settings().withRunLabels(Optional.empty());
        RunHistory updated = runs;
        Optional<Reason> error = Optional.of(ping.error())
                .filter(message -> !message.isEmpty() && entry.format().supportsPingSettings());
        if (entry.format().keepsPermittedSettings() && !canPushToWholeCheck(settings)) {
            settings = settings.withRunLabels(Optional.empty());
            error = Optional.of(
                    Reason.join("; ", List.of(error.orElse(Reason.NONE), Reason.ofPublic(FORBIDDEN_RUN_LABELS))));
        }
        if (!settings.equals(JobSettings.NONE) && entry.format().supportsPingSettings()) {
            updated = runs.without(Warning.Kind.SETTINGS);
            if (!entry.format().supportsGroupPingSettings()) {
                Optional<Reason> parseError = error;
                error = new LogFormat8PingSettings(entry, caller, ping, key)
                        .store(settings)
                        .map(Reason::new)
                        .or(() -> parseError);
            } else if (canPushToWholeCheck(settings)) {
                updated = updated.with(Optional.of(
                        PingSettings.applyPing(runs.pingSettings(), settings, ping.source(), entry.timeNanos())));
            } else {
                error = Optional.of(Reason.ofPublic(FORBIDDEN_RUN_LABELS));
            }
        }
        List<Warning> warnings =
                error
                        .map(message -> new Warning(
                                Warning.Kind.SETTINGS, entry.format().toStored(message)))
                        .stream()
                        .toList();
        // The run counts even if its gauges are rejected.
        entry.runRecorder().runCounter().recordPing(key, updated, ping);
        delta.setRuns(stored, recordScheduleError(updated).withWarnings(warnings, entry.timeNanos()));
        entry.history().recordPing(key, ping.signal().isRunEnd());
        return refusal != null
                ? refusal.toOutcome(0)
                : new Outcome.Accepted(
                        0, warnings.stream().findFirst().map(warning -> new Hint.MetricNotice(formatNotice(warning))));
    }

    private RunHistory recordScheduleError(RunHistory runs) {
        if (!entry.format().recordsPingMistakes()) {
            return runs;
        }
        if (!ping.scheduleError().isEmpty()) {
            return runs.withWarnings(
                    List.of(new Warning(Warning.Kind.SCHEDULE, entry.format().toStored(ping.scheduleError()))),
                    entry.timeNanos());
        }
        return ping.settings().schedule().isPresent() || ping.settings().clearsEarlier()
                ? runs.without(Warning.Kind.SCHEDULE)
                : runs;
    }

    /** Outcomes are stored for retries, so older entries keep their text. */
    private String formatNotice(Warning warning) {
        return entry.format().keepsPermittedSettings()
                ? warning.formatMessage()
                : warning.subject() + "; the run counts, and the settings of the job stay as they were";
    }

    /**
     * Returns whether the caller may push to every group that {@code run_labels} would merge into one check. Otherwise,
     * a team could merge its check with another team's, and clear that team's failures.
     */
    private boolean canPushToWholeCheck(JobSettings settings) {
        List<String> runLabels = settings.runLabels().orElse(List.of());
        return runLabels.isEmpty()
                || caller.permissions().selectors(Permission.PUSH).stream()
                        .anyMatch(grant ->
                                grant.matchers().stream().noneMatch(matcher -> runLabels.contains(matcher.name()))
                                        && delta.matcher().matches(grant, ping.key()));
    }

    private RunHistory recordRunEnd(RunHistory runs, PingHistory pings) {
        Run end = pings.lastFinishedRun().orElseThrow();
        end.duration()
                .ifPresent(
                        duration -> gaugeValues.put(PingGauges.DURATION, PushTimeGauges.toSeconds(duration.toNanos())));
        gaugeValues.put(PingGauges.END, PushTimeGauges.toSeconds(entry.timeNanos()));
        gaugeValues.put(PingGauges.EXIT_CODE, end.value());
        if (!end.isFailure()) {
            gaugeValues.put(PingGauges.SUCCESS, PushTimeGauges.toSeconds(entry.timeNanos()));
        }
        return entry.runRecorder().updateRunTimes(key, runs.with(pings));
    }

    private void writeRunGauges(Group previous, RunHistory runs) {
        List<GroupFamily> written = new ArrayList<>();
        gaugeValues.forEach((family, value) -> written.add(new GroupFamily(
                family.createGauge(key, value), caller.sequence(), entry.timeNanos(), delta.renewalNanos())));
        String duration = PingGauges.DURATION.metricName();
        boolean losesDuration = ping.signal().isRunEnd()
                && !gaugeValues.containsKey(PingGauges.DURATION)
                && previous.families().get(duration) != null;
        boolean isPush = entry.format().failedPingsKeepPushTime()
                ? gaugeValues.containsKey(PingGauges.SUCCESS)
                : ping.signal().isRunEnd();
        // A success counts as a push, but must not hide that the last metrics push was rejected.
        long pushTimeNanos = isPush && previous.isLastPushSuccessful() ? entry.timeNanos() : previous.pushTimeNanos();
        Group updated = previous.toBuilder()
                .recordPush(caller.sequence(), pushTimeNanos)
                .renewedNanos(delta.rules().renewalTimeNanos())
                .runs(runs)
                .runIntervals(
                        ping.signal().isRunEnd()
                                ? previous.runIntervals().withRun(entry.timeNanos())
                                : previous.runIntervals())
                .build();
        delta.write(updated, written, losesDuration ? List.of(duration) : List.of(), caller.sequence());
    }
}
