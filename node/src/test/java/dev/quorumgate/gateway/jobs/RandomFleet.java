package dev.quorumgate.gateway.jobs;

import com.google.common.collect.Lists;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * Simulates a seeded random history of an hourly job with too many hosts to evaluate them all. Hosts join, hang, fail,
 * flap, stop and are deleted.
 */
final class RandomFleet {
    static final String JOB = "fleet";

    private static final List<String> RULES = List.of(
            "rules: []",
            "rules: [{match: 'job=\"fleet\"', expected_every: 1h, max_duration: 20m}]",
            "rules: [{match: 'team=\"t0\"', schedule: '@hourly', fail_after: 2}]",
            "rules: [{match: '{}', expected_every: 1h, run_labels: [run_id]}]");
    private static final List<Map<String, List<String>>> SETTINGS = List.of(
            Map.of(),
            Map.of("expected_every", List.of("1h"), "run_labels", List.of("")),
            Map.of("max_duration", List.of("10m"), "run_labels", List.of("run_id")));

    private final TestReplica replica = new TestReplica();
    private final Random random;
    private final int hosts;
    private final boolean hasRunIds;
    private final boolean hasMixedSettings;
    private final int faultEvery;
    private final Map<String, List<String>> settings;

    RandomFleet(int seed) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.hosts = JobChecks.UNCACHED_MAX + 20 + random.nextInt(200);
        this.hasRunIds = random.nextInt(3) == 0;
        this.hasMixedSettings = random.nextInt(4) == 0;
        this.faultEvery = List.of(8, 40, 2000).get(random.nextInt(3));
        this.settings = SETTINGS.get(seed / RULES.size() % SETTINGS.size());
        replica.run(TestRules.set(RULES.get(seed % RULES.size())));
    }

    /** Simulates the runs, and passes the state and a time to the observer during and after each run. */
    void simulate(int hours, BiConsumer<StateView, Instant> observer) {
        int[] stopHours = random.ints(hosts, 1, faultEvery * hours / 4).toArray();
        for (int hour = 0; hour < hours; hour++) {
            List<Command> starts = new ArrayList<>();
            List<Command> ends = new ArrayList<>();
            for (int host = 0; host < hosts; host++) {
                GroupingKey key = key(host, hour);
                if (hour < stopHours[host]) {
                    starts.add(ping(key, Command.Signal.START));
                    ends.addAll(chooseEnd(key));
                }
            }
            for (boolean isStart : List.of(true, false)) {
                for (List<Command> part : Lists.partition(isStart ? starts : ends, 40)) {
                    replica.applyEntry(part);
                    replica.advanceTime(Duration.ofSeconds(1));
                }
                // Times come in any order, as with concurrent requests.
                for (int seconds : List.of(1, 1 + random.nextInt(20_000), 1 + random.nextInt(50_000), 2)) {
                    observer.accept(
                            replica.view(),
                            Instant.ofEpochSecond(
                                    seconds, replica.view().position().timeNanos()));
                }
                replica.advanceTime(Duration.ofMinutes(isStart ? 5 : 55));
            }
            if (random.nextInt(hours) == 0) {
                replica.run(TestRules.set(RULES.get(random.nextInt(RULES.size()))));
            }
        }
    }

    private List<Command> chooseEnd(GroupingKey key) {
        return switch (random.nextInt(faultEvery)) {
            case 0 -> List.of();
            case 1, 2 -> List.of(ping(key, Command.Signal.FAIL));
            case 3 -> List.of(ping(key, Command.Signal.EXIT), TestPushes.failure(key, "rejected"));
            case 4 -> List.of(ping(key, Command.Signal.EXIT), new Command.DeleteGroups(List.of(key)));
            default -> List.of(ping(key, Command.Signal.EXIT));
        };
    }

    private GroupingKey key(int host, int hour) {
        String team = host < hosts / 3 ? "t0" : "t1";
        return hasRunIds
                ? TestPushes.key(JOB, "instance", "h" + host, "run_id", "" + hour, "team", team)
                : TestPushes.key(JOB, "instance", "h" + host, "team", team);
    }

    private Command ping(GroupingKey key, Command.Signal signal) {
        return ping(key, signal, hasMixedSettings && random.nextBoolean() ? Map.of() : settings);
    }

    static Command ping(GroupingKey key, Command.Signal signal, Map<String, List<String>> settings) {
        return ping(key, signal, 0, settings);
    }

    static Command ping(GroupingKey key, Command.Signal signal, int exitCode, Map<String, List<String>> settings) {
        return new Command.Ping(
                key,
                signal,
                exitCode,
                0,
                "",
                "",
                JobSettingsParser.parse(settings).settings(),
                Reason.NONE,
                Reason.NONE,
                Reason.NONE,
                true,
                StoreLimits.UNLIMITED,
                "test");
    }
}
