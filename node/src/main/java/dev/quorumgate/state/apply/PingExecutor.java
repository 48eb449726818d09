package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.runs.Pings;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies a ping: it changes the runs of its group, and the {@link RunFamilies} that show them. For one use. */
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
        Group old = delta.groupOrEmpty(key, caller.sequence());
        Pings pings = old.runs().pings();
        Pings.Start start = new Pings.Start(entry.timeNanos(), ping.runId());
        Run end = ping.signal() == Command.Signal.FAIL
                ? new Run(Run.Kind.FAILED, entry.timeNanos(), 0, ping.runId(), 1, "", ping.source())
                : new Run(Run.Kind.EXITED, entry.timeNanos(), 0, ping.runId(), ping.exitCode(), "", ping.source());
        if (ping.signal().isEnd()
                ? pings.repeats(end)
                : ping.signal() == Command.Signal.START && pings.repeats(start)) {
            return Outcome.ACCEPTED;
        }
        Runs runs = switch (ping.signal()) {
            case START -> {
                values.put(RunFamilies.START, TimeFamilies.seconds(entry.timeNanos()));
                yield old.runs().with(pings.started(start).logged(ping.output()));
            }
            case LOG -> old.runs().with(pings.logged(ping.output()));
            case EXIT, FAIL -> ended(old.runs(), end);
        };
        Refusal refusal = new PushCheck(delta, ping.checked(), ping.limits()).change(key, () -> write(old, runs));
        Group stored = delta.group(key);
        if (stored == null) {
            entry.runs()
                    .refused(
                            key,
                            Run.ofPush(Run.Kind.PING_REFUSED, entry.timeNanos(), 0, "", ping.source()),
                            caller.userNames());
        } else {
            delta.setRuns(stored, runs); // the run counts even if its gauges are refused
            entry.history().pinged(key, ping.signal().isEnd());
        }
        return refusal == null ? Outcome.ACCEPTED : refusal.ofPushAt(0);
    }

    private Runs ended(Runs runs, Run end) {
        Pings pings = runs.pings().ended(end, ping.output());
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

    private void write(Group old, Runs runs) {
        List<GroupFamily> written = new ArrayList<>();
        values.forEach((family, value) -> written.add(
                new GroupFamily(family.of(key, value), caller.sequence(), entry.timeNanos(), delta.renewal())));
        String duration = RunFamilies.DURATION.metricName();
        boolean losesDuration = ping.signal().isEnd()
                && !values.containsKey(RunFamilies.DURATION)
                && old.families().get(duration) != null;
        // An end counts as a push, but it must not hide that the last push of metrics was refused.
        long pushTimeNanos =
                ping.signal().isEnd() && old.isLastPushSuccessful() ? entry.timeNanos() : old.pushTimeNanos();
        Group next = old.toBuilder()
                .pushed(caller.sequence(), pushTimeNanos)
                .renewed(delta.rules().renewal())
                .runs(runs)
                .build();
        delta.write(next, written, losesDuration ? List.of(duration) : List.of(), caller.sequence());
    }
}
