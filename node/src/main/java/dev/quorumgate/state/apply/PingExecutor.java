package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunFamilies;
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

/** Applies a ping by updating its group's run history and the {@link RunFamilies} gauges that expose it. Single-use. */
final class PingExecutor {

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Command.Ping ping;
    private final GroupingKey key;
    private final Map<RunFamilies, Double> values = new EnumMap<>(RunFamilies.class);

    PingExecutor(EntryContext entry, Caller caller, Command.Ping ping) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.ping = ping;
        this.key = entry.totals().targetOf(ping.key());
    }

    Outcome apply() {
        Optional<String> tooLong = delta.tooLong(key);
        if (tooLong.isPresent()) {
            return new Outcome.Rejected(Outcome.Cause.TOO_LARGE, tooLong.get(), 0);
        }
        Group present = delta.groupOrEmpty(key, caller.sequence());
        Group old = present.toBuilder()
                .runs(entry.history().runsOf(present))
                .pace(entry.history().paceOf(present))
                .build();
        PingHistory pings = old.runs().pings();
        String host = entry.format().keepsHosts() ? ping.host() : "";
        PingHistory.Start start = new PingHistory.Start(entry.timeNanos(), ping.runId(), host);
        Run end = ping.signal() == Command.Signal.FAIL
                ? new Run(Run.Kind.FAILED, entry.timeNanos(), 0, ping.runId(), 1, "", ping.source())
                : new Run(Run.Kind.EXITED, entry.timeNanos(), 0, ping.runId(), ping.exitCode(), "", ping.source());
        boolean repeats = ping.signal().isEnd()
                ? pings.repeats(end)
                : ping.signal() == Command.Signal.START && pings.repeats(start);
        if (repeats
                && !(entry.format().noticesReusedRunIds()
                        && pings.reusesId(end, ping.signal().isEnd()))) {
            return Outcome.ACCEPTED;
        }
        RunHistory runs = switch (ping.signal()) {
            case START -> {
                values.put(RunFamilies.START, TimeFamilies.seconds(entry.timeNanos()));
                yield old.runs().with(pings.releasing(start.id()).started(start).logged(ping.output()));
            }
            case LOG -> old.runs().with(pings.logged(ping.output()));
            case EXIT, FAIL -> ended(old.runs(), end.on(host));
        };
        Refusal refusal = new PushCheck(delta, ping.checked(), ping.limits()).change(key, () -> write(old, runs));
        Group stored = delta.group(key);
        if (stored == null) {
            entry.runs()
                    .refused(
                            key,
                            Run.ofPush(Run.Kind.PING_REFUSED, entry.timeNanos(), 0, "", ping.source()),
                            caller.userNames());
            return Objects.requireNonNull(refusal).ofPushAt(0);
        }
        return record(stored, runs, refusal);
    }

    /** Stores the run history and the ping settings, and returns the ping's outcome. */
    private Outcome record(Group stored, RunHistory runs, @Nullable Refusal refusal) {
        JobSettings sent = entry.format().keepsSettingsInGroups()
                ? ping.settings()
                : ping.settings().withRunLabels(Optional.empty());
        RunHistory next = runs;
        Optional<String> error = Optional.of(ping.error())
                .filter(text -> !text.isEmpty() && entry.format().keepsLedgers());
        if (!sent.equals(JobSettings.NONE) && entry.format().keepsLedgers()) {
            next = runs.without(Warning.Kind.SETTINGS);
            if (!entry.format().keepsSettingsInGroups()) {
                Optional<String> ofParser = error;
                error = new Format8Settings(entry, caller, ping, key)
                        .store(sent)
                        .or(() -> ofParser);
            } else if (mayPushToCheck(sent)) {
                next = next.with(
                        Optional.of(PingSettings.after(runs.stated(), sent, ping.source(), entry.timeNanos())));
            } else {
                error = Optional.of("run_labels would join groups to which this user may not push");
            }
        }
        List<Warning> warnings = error.map(text -> new Warning(Warning.Kind.SETTINGS, text)).stream()
                .toList();
        // The run counts even if its gauges are rejected.
        entry.runs().counter().pinged(key, next, ping);
        delta.setRuns(stored, next.warned(warnings, entry.timeNanos()));
        entry.history().pinged(key, ping.signal().isEnd());
        return refusal != null
                ? refusal.ofPushAt(0)
                : new Outcome.Accepted(
                        0, warnings.stream().findFirst().map(warning -> new Hint.Treatment(warning.text())));
    }

    /**
     * Returns whether the caller may push to every group that {@code run_labels} would merge into one check. Otherwise,
     * a team could merge its check with another team's, and clear that team's failures.
     */
    private boolean mayPushToCheck(JobSettings sent) {
        List<String> runLabels = sent.runLabels().orElse(List.of());
        return runLabels.isEmpty()
                || caller.permissions().selectors(Permission.PUSH).stream()
                        .anyMatch(grant ->
                                grant.matchers().stream().noneMatch(matcher -> runLabels.contains(matcher.name()))
                                        && delta.matching().matches(grant, ping.key()));
    }

    private RunHistory ended(RunHistory runs, Run end) {
        PingHistory pings = runs.pings().ended(end, ping.output());
        pings.last()
                .flatMap(Run::duration)
                .ifPresent(duration -> values.put(RunFamilies.DURATION, TimeFamilies.seconds(duration.toNanos())));
        values.put(RunFamilies.END, TimeFamilies.seconds(entry.timeNanos()));
        values.put(RunFamilies.EXIT_CODE, end.value());
        if (!end.isFailure()) {
            values.put(RunFamilies.SUCCESS, TimeFamilies.seconds(entry.timeNanos()));
        }
        return entry.runs().counted(key, runs.with(pings));
    }

    private void write(Group old, RunHistory runs) {
        List<GroupFamily> written = new ArrayList<>();
        values.forEach((family, value) -> written.add(
                new GroupFamily(family.of(key, value), caller.sequence(), entry.timeNanos(), delta.renewal())));
        String duration = RunFamilies.DURATION.metricName();
        boolean losesDuration = ping.signal().isEnd()
                && !values.containsKey(RunFamilies.DURATION)
                && old.families().get(duration) != null;
        boolean isPush = entry.format().failedPingsKeepPushTime()
                ? values.containsKey(RunFamilies.SUCCESS)
                : ping.signal().isEnd();
        // A success counts as a push, but must not hide that the last metrics push was rejected.
        long pushTimeNanos = isPush && old.isLastPushSuccessful() ? entry.timeNanos() : old.pushTimeNanos();
        Group next = old.toBuilder()
                .pushed(caller.sequence(), pushTimeNanos)
                .renewed(delta.rules().renewal())
                .runs(runs)
                .pace(ping.signal().isEnd() ? old.pace().ran(entry.timeNanos()) : old.pace())
                .build();
        delta.write(next, written, losesDuration ? List.of(duration) : List.of(), caller.sequence());
    }
}
