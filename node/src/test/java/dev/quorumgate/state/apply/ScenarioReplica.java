package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Wraps a {@link TestReplica} with shorthand commands for the scenarios that are recorded as compatibility fixtures.
 */
final class ScenarioReplica {
    static final String SHORT_TTL = "expire_after: 1s, keep_push_time: 0s";

    final ExportReplica exports = new ExportReplica(16 << 20);
    final TestReplica replica = exports.replica;

    /** Replaces the rules with a single rule that applies the given YAML settings to all groups. */
    void setRule(String settings) {
        run(TestRules.set("rules: [{match: '{}', " + settings + "}]"));
    }

    /** Applies the commands one at a time, in separate log entries. */
    void run(Command... commands) {
        Stream.of(commands).forEach(replica::run);
    }

    void runAfter(Duration time, Command... commands) {
        replica.advanceTime(time);
        run(commands);
    }

    /** Applies {@code count} generated commands, batched into as few log entries as possible. */
    void runBatched(int count, IntFunction<Command> command) {
        replica.applyAll(IntStream.range(0, count).mapToObj(command).toList());
    }

    /** Advances the expiry clock until all groups with the {@link #SHORT_TTL} rule settings have expired. */
    void expireGroups() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        for (int i = 0; i < 2; i++) {
            run(new Command.Expire(replica.view().rules().clock().nowNanos(), Long.MAX_VALUE, keys));
        }
    }

    /** Exports a counter over OTLP. Each process number has a distinct start time. */
    void export(String job, int process) {
        exports.export(TestExports.request(TestExports.resource(
                "service.name=" + job + " service.instance.id=p" + process,
                TestExports.counter(
                        "rows",
                        TestExports.CUMULATIVE,
                        TestExports.point(1, "").setStartTimeUnixNano(TestExports.START + process)))));
    }

    static Command startPing(GroupingKey key, String id) {
        return ping(key, Command.Signal.START, 0, id, JobSettings.NONE);
    }

    static Command exitPing(GroupingKey key, String id, int exitCode) {
        return ping(key, Command.Signal.EXIT, exitCode, id, JobSettings.NONE);
    }

    /** Returns a successful exit ping that sets the given schedule and other job settings. */
    static Command settingsPing(GroupingKey key, ScheduleSpec schedule) {
        return ping(
                key,
                Command.Signal.EXIT,
                0,
                "",
                new JobSettings(
                        false,
                        Optional.of(schedule),
                        Optional.of(Duration.ofMinutes(7)),
                        Optional.of(Duration.ofMinutes(9)),
                        Optional.of(2),
                        Optional.empty()));
    }

    static Command withIdempotencyKey(Command command, int idempotencyKey) {
        return new Command.Request(command, List.of(), Optional.of(new UUID(1, idempotencyKey)));
    }

    private static Command ping(GroupingKey key, Command.Signal signal, int exitCode, String id, JobSettings settings) {
        return new Command.Ping(
                key,
                signal,
                exitCode,
                id.isEmpty() ? 0 : Run.hashRunId(id),
                exitCode == 0 ? "" : "disk full",
                "",
                settings,
                Reason.NONE,
                Reason.NONE,
                Reason.NONE,
                true,
                StoreLimits.UNLIMITED,
                "host:1");
    }
}
