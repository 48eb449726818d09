package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.runs.Pings;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Applies a ping: it changes the runs of its group, and the {@link RunFamilies} that show them. For one use. */
final class PingExecutor {
    private static final int GROUPS_CHECKED_MAX = 1000;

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
        Group old = present.toBuilder().runs(entry.history().runsOf(present)).build();
        Pings pings = old.runs().pings();
        Pings.Start start = new Pings.Start(entry.timeNanos(), ping.runId());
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
        Runs runs = switch (ping.signal()) {
            case START -> {
                values.put(RunFamilies.START, TimeFamilies.seconds(entry.timeNanos()));
                yield old.runs().with(pings.releasing(start.id()).started(start).logged(ping.output()));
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
            return Objects.requireNonNull(refusal).ofPushAt(0);
        }
        List<Warning> warnings = List.of();
        if (entry.format().keepsLedgers()) {

            warnings = describe().map(mistake -> new Warning(Warning.Kind.SETTINGS, mistake)).stream()
                    .toList();
            entry.history().changeLedger(key.job(), ledger -> counted(ledger, runs.pings()));
        }
        // The run counts even if its gauges are refused.
        delta.setRuns(
                stored,
                (ping.settings().equals(JobSettings.NONE) ? runs : runs.without(Warning.Kind.SETTINGS))
                        .warned(warnings, entry.timeNanos()));
        entry.history().pinged(key, ping.signal().isEnd());
        return refusal != null
                ? refusal.ofPushAt(0)
                : new Outcome.Accepted(
                        0, warnings.stream().findFirst().map(warning -> new Hint.Treatment(warning.text())));
    }

    private Ledger counted(Ledger ledger, Pings pings) {
        if (ping.signal() == Command.Signal.START) {
            Duration limit = ledger.runLimit(key, pings, delta.rules().document(), delta.matching());
            long due = entry.timeNanos() + limit.toNanos();
            return ledger.opening(new Ledger.Open(idOfStart(entry.timeNanos()), due, Ledger.Result.UNFINISHED));
        }
        if (!ping.signal().isEnd()) {
            return ledger;
        }
        Run run = pings.last().orElseThrow();
        return run.duration()
                .map(ledger::took)
                .orElse(ledger)
                .closing(idOfStart(run.startNanos()))
                .counting(run.isFailure() ? Ledger.Result.FAILED : Ledger.Result.OK, entry.timeNanos());
    }

    private long idOfStart(long timeNanos) {
        return Hash64.mix(Hash64.mix(key.hash64(), timeNanos), Run.isIdOfRun(ping.runId()) ? ping.runId() : 0);
    }

    /** The settings apply to the whole job, so they could silence the alerts of another team. */
    private boolean mayPushToAll() {
        List<GroupingKey> keys = new ArrayList<>();
        if (!caller.rights().mayAll(Right.PUSH)) {
            entry.history().ledgers().of(key.job()).description().ifPresent(known -> keys.add(known.key()));
            delta.byKey()
                    .visitFrom(
                            GroupingKey.ofJob(key.job()),
                            (each, group) ->
                                    each.job().equals(key.job()) && keys.add(each) && keys.size() < GROUPS_CHECKED_MAX);
        }
        return keys.stream().allMatch(each -> caller.rights().may(Right.PUSH, each));
    }

    /** Stores the settings of the ping, or returns why it cannot. */
    private Optional<String> describe() {
        JobSettings before = entry.history().ledgers().of(key.job()).settings();
        JobSettings next = before.with(ping.settings());
        if (!next.equals(before)) {
            if (!mayPushToAll()) {
                return Optional.of(
                        "the job has groups to which this user may not push; use a job of your own, or ask for a rule");
            }
            Optional<Ledger.Description> description = Optional.of(
                            new Ledger.Description(next, key, ping.source(), entry.timeNanos()))
                    .filter(any -> !next.equals(JobSettings.NONE));
            if (!description.map(entry.history().ledgers()::hasRoomFor).orElse(true)) {
                return Optional.of(
                        "the labels are too long, or too many jobs have settings; withdraw some with schedule=none, or write a rule");
            }
            entry.history().changeLedger(key.job(), ledger -> ledger.with(description));
        }
        return Optional.of(ping.mistake()).filter(text -> !text.isEmpty());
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
        boolean isPush = entry.format().failedPingsKeepPushTime()
                ? values.containsKey(RunFamilies.SUCCESS)
                : ping.signal().isEnd();
        // A success counts as a push, but it must not hide that the last push of metrics was refused.
        long pushTimeNanos = isPush && old.isLastPushSuccessful() ? entry.timeNanos() : old.pushTimeNanos();
        Group next = old.toBuilder()
                .pushed(caller.sequence(), pushTimeNanos)
                .renewed(delta.rules().renewal())
                .runs(runs)
                .build();
        delta.write(next, written, losesDuration ? List.of(duration) : List.of(), caller.sequence());
    }
}
