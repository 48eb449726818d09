package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permissions;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Simulates a seeded random history of one nightly job, whose senders join, fail, retry, hang and stop. The label value
 * formats are independent of the seed, so the same history can be replayed with different label values.
 */
final class RandomHistory {
    static final String JOB = "etl";

    /** Functions that format a number as a label value. Automatic grouping recognizes every format except the first. */
    static final List<IntFunction<String>> VALUE_FORMATS = List.of(
            number -> "name" + number + "z",
            number -> Integer.toString(5432 + number),
            number -> LocalDate.of(2026, 1, 1).plusDays(number).toString(),
            number -> "etl-" + (29_000_000 + number / 10 * 1440) + "-x" + (2000 + number),
            number -> "etl-7d9c6b5f48-x" + (2000 + number),
            number -> "3f9a0c17" + (1000 + number),
            number -> "pr-" + number,
            number -> "worker-" + number);

    private static final List<String> SENDER_LABELS = List.of("instance", "env", "team", "port");
    private static final List<String> RUN_LABELS = List.of("pod", "run_id", "attempt", "ci_job_id");

    private final TestReplica replica = new TestReplica();
    private final Random random;
    private final IntFunction<String> senderFormat;
    private final IntFunction<String> runFormat;
    private final String senderLabel;
    private final String runLabel;
    private final boolean hasRunLabel;
    private final boolean pings;
    private final Map<String, List<String>> parameters = new TreeMap<>();

    RandomHistory(int seed, IntFunction<String> senderFormat, IntFunction<String> runFormat, boolean setsRunLabels) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L); // similar seeds yield similar first numbers
        this.senderFormat = senderFormat;
        this.runFormat = runFormat;
        this.senderLabel = pickRandom(SENDER_LABELS);
        this.runLabel = pickRandom(RUN_LABELS);
        this.hasRunLabel = random.nextInt(4) > 0;
        this.pings = random.nextBoolean();
        List<String> rule = new ArrayList<>(List.of("match: '{}'", "failed_when: 'ok == 0'"));
        rule.add(pickRandom(List.of("fail_after: 1", "fail_after: 1", "fail_after: 2")));
        pickRandom(List.of(Optional.<String>empty(), Optional.of("expected_every: 1d")))
                .ifPresent(rule::add);
        if (random.nextBoolean()) {
            parameters.put("expected_every", List.of("1d"));
        }
        String names = pickRandom(List.of("", runLabel, runLabel, senderLabel + "," + runLabel));
        if (setsRunLabels && pings && random.nextBoolean()) {
            parameters.put("run_labels", List.of(names));
        } else if (setsRunLabels) {
            rule.add("run_labels: [" + names + "]");
        }
        replica.run(TestRules.set("rules: [{" + String.join(", ", rule) + "}]"));
    }

    /** Simulates the nightly runs, and passes a job evaluator to the observer on the day after each night. */
    void simulate(int nights, Consumer<JobEvaluator> observer) {
        int senders = 1 + random.nextInt(4);
        int[] joinNights = random.ints(senders, -nights, nights / 2).toArray();
        int[] stopNights = random.ints(senders, 1, 3 * nights).toArray();
        int faultEvery = pickRandom(List.of(5, 15, 1000));
        for (int night = 0; night < nights; night++) {
            for (int sender = 0; sender < senders; sender++) {
                if (night >= joinNights[sender] && night <= Math.max(joinNights[sender], stopNights[sender])) {
                    simulateRun(sender, 10 * night + 2 * sender, random.nextInt(faultEvery));
                }
            }
            Instant morning = Instant.ofEpochSecond(0, TestReplica.START_NANOS).plus(Duration.ofDays(night));
            observer.accept(TestJobs.evaluator(replica.view(), Permissions.ALL, morning.plus(Duration.ofHours(14))));
            replica.advanceTime(Duration.ofDays(1));
        }
    }

    private void simulateRun(int sender, int run, int fault) {
        GroupingKey key = key(sender, run);
        ping(key, Command.Signal.START);
        switch (fault) {
            case 0 -> finishRun(key, /* succeeds= */ false);
            case 1 -> {
                finishRun(key, /* succeeds= */ false);
                finishRun(key(sender, run + 1), /* succeeds= */ true);
            }
            case 2 -> {} // the run hangs
            default -> finishRun(key, /* succeeds= */ true);
        }
    }

    private GroupingKey key(int sender, int run) {
        return hasRunLabel
                ? TestPushes.key(JOB, senderLabel, senderFormat.apply(sender), runLabel, runFormat.apply(run))
                : TestPushes.key(JOB, senderLabel, senderFormat.apply(sender));
    }

    private void finishRun(GroupingKey key, boolean succeeds) {
        ping(key, succeeds ? Command.Signal.EXIT : Command.Signal.FAIL);
        if (!pings) {
            byte[] value = Metric.newBuilder()
                    .setGauge(Gauge.newBuilder().setValue(succeeds ? 1 : 0))
                    .build()
                    .toByteArray();
            replica.run(TestPushes.put(
                    key,
                    TestPushes.family(
                            "ok", MetricType.GAUGE, new PushedMetric(List.of(), value, Optional.empty(), true))));
        }
    }

    private void ping(GroupingKey key, Command.Signal signal) {
        replica.advanceTime(Duration.ofSeconds(2));
        if (pings) {
            replica.run(RandomFleet.ping(key, signal, parameters));
        }
    }

    private <T> T pickRandom(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
