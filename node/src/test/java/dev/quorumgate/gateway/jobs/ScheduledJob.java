package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.http.push.TestPings;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Simulates a job with a stated schedule and a seeded combination of documented settings. The job succeeds for a while,
 * and then meets its {@link Fate}. The simulation knows when the job must alert from the formula in the manual alone.
 * Times are seconds since the start of the simulation.
 */
final class ScheduledJob {
    static final String JOB = "etl";

    private static final String START = "/start?QUERY";
    private static final String SUCCESS = "/0?QUERY";
    private static final long HOUR = 3600;
    private static final long DAY = 24 * HOUR;
    private static final Map<Long, String> CRON = Map.of(120L, "*/2 * * * *", HOUR, "0 * * * *", DAY, "0 0 * * *");

    enum Fate {
        HEALTHY,
        STOPS,
        HANGS,
        CRASHES,
        FAILS
    }

    /** Whether the job must have an alert. */
    enum Truth {
        QUIET,
        ALERTS,
        EITHER
    }

    private enum Declaration {
        PING,
        RULE,
        REGEX_RULE
    }

    private enum Reports {
        END_PING,
        BOTH_PINGS,
        BOTH_PINGS_AND_FINAL_PUSH,
        BOTH_PINGS_AND_EARLY_PUSH,
        PUSH
    }

    private enum Cleanup {
        NONE,
        EXPIRY,
        DELETE_BEFORE_RUN,
        DELETE_AFTER_SUCCESS,
        DELETE_AFTER_RUN
    }

    /** How the label that distinguishes the job's checks looks. A healthy check runs after the simulated one. */
    private enum Neighbor {
        NONE("main"),
        TENANT("0b5e2c1a-7d3f-4a69-9c21-5f8e7a6b4d3%d"),
        DATE("2026-03-1%d"),
        CONTAINER("3f9a0c17be2%d");

        private final String format;

        Neighbor(String format) {
            this.format = format;
        }

        String name(int index) {
            return format.replace("%d", "" + index);
        }
    }

    /**
     * The scope of a pause, and how it ends. It lasts from the first broken run until three intervals after the alert
     * is due.
     */
    private enum Pausing {
        NONE,
        JOB,
        CHECK,
        JOB_AND_RESUME
    }

    private record Event(long time, Runnable action) {}

    private final TestReplica replica = new TestReplica();
    private final List<Event> events = new ArrayList<>();
    private final Map<String, String> parameters = new TreeMap<>();
    private final Map<String, Object> choices = new TreeMap<>();
    private final Random random;
    private final Fate fate;
    private final long interval;
    private final long duration;
    private final Reports reports;
    private final Declaration declaration;
    private final Cleanup cleanup;
    private final Neighbor neighbor;
    private final String failure;
    private final boolean usesCron;
    private final boolean hasPods;
    private final boolean hasRunIds;
    private final boolean hasRunLabels;
    private final boolean hasMaxDuration;
    private final boolean hasShortSibling;
    private final boolean hadWeekendHang;
    private final boolean hasLateStart;
    private final boolean retriesPings;
    private final int failAfter;
    private final int goodRuns;
    private final Pausing pausing;
    private int successes;
    private long now;

    ScheduledJob(int seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // similar seeds yield similar first numbers
        fate = choose("fate", Fate.values());
        interval = choose("interval", 120L, HOUR, DAY);
        reports = choose("reports", Reports.values());
        declaration = reports == Reports.PUSH
                ? choose("declaration", Declaration.RULE, Declaration.REGEX_RULE)
                : choose("declaration", Declaration.values());
        usesCron = choose("cron", true, false);
        hasPods = choose("pods", true, false);
        hasRunIds = choose("rid", true, false);
        hasRunLabels = choose("run_labels", true, false);
        neighbor = choose("neighbor", Neighbor.values());
        failAfter = choose("fail_after", 1, 3);
        cleanup = choose("cleanup", Cleanup.values());
        retriesPings = hasRunIds && choose("retried pings", true, false);
        hasMaxDuration = sendsStart() && choose("max_duration", true, false, false);
        boolean isDailyAndTimed = interval == DAY && sendsStart();
        duration = isDailyAndTimed ? choose("duration", 10L, 3 * HOUR) : 10;
        hasShortSibling = isDailyAndTimed && choose("short sibling", true, false);
        goodRuns = fate == Fate.HEALTHY || fate == Fate.STOPS || !sendsStart()
                ? choose("good runs", 1, 8, interval == 120 ? 130 : 8)
                : choose("good runs", 0, 1, 8);
        hadWeekendHang = isDailyAndTimed && goodRuns == 8 && choose("weekend hang", true, false);
        hasLateStart = sendsStart() && duration == 10 && goodRuns == 8 && choose("late start", true, false);
        failure = choose(
                "failure",
                "/1?QUERY",
                "/fail?QUERY",
                "/PartiallyFailed?QUERY",
                "?status=aborted&QUERY",
                "?result=UNSTABLE&QUERY",
                "?exit_code=&QUERY",
                "?QUERY&team=a/2");
        declareSettings();
        pausing = goodRuns == 0
                ? Pausing.NONE
                : choose(
                        "pause",
                        Pausing.NONE,
                        Pausing.NONE,
                        Pausing.NONE,
                        Pausing.JOB,
                        Pausing.CHECK,
                        Pausing.JOB_AND_RESUME);
    }

    private void declareSettings() {
        Map<String, String> settings = new TreeMap<>(Map.of("fail_after", "" + failAfter));
        settings.put(usesCron ? "schedule" : "expected_every", usesCron ? CRON.get(interval) : interval + "s");
        if (hasMaxDuration) {
            settings.put("max_duration", timeLimit() + "s");
        }
        List<String> rule = new ArrayList<>(List.of(
                declaration == Declaration.RULE ? "match: 'job=\"etl\"'" : "match: 'job=~\"et.+\"'",
                "failed_when: 'ok == 0'"));
        if (cleanup == Cleanup.EXPIRY) {
            rule.add("expire_after: 1s, keep_push_time: 0s");
        }
        String runLabels = hasPods ? "pod" : "";
        if (declaration == Declaration.PING) {
            settings.forEach(parameters::put);
            if (hasRunLabels) {
                parameters.put("run_labels", runLabels);
            }
            String[] mistake = choose(
                            "extra parameter",
                            "create=1",
                            "grace=3600",
                            "cron=daily",
                            usesCron ? "expected_every=none" : "timezone=Europe/Berlin")
                    .split("=", 2);
            parameters.put(mistake[0], mistake[1]);
        } else {
            settings.forEach((name, value) -> rule.add(name + ": '" + value + "'"));
            if (hasRunLabels) {
                rule.add("run_labels: [" + runLabels + "]");
            }
        }
        replica.run(TestRules.set("rules: [{" + String.join(", ", rule) + "}]"));
    }

    /** Returns the number of successes that the history shows beyond those that have occurred. */
    long countInventedSuccesses(JobEvaluator evaluator) {
        Optional<Job> job = evaluator.findJob(JOB);
        Stream<PastRun> runs = neighbor == Neighbor.NONE && !hasShortSibling
                ? job.stream().flatMap(each -> each.runs().stream())
                : job.stream()
                        .flatMap(each -> each.checks().stream())
                        .filter(check ->
                                neighbor.name(0).equals(check.checkKey().asMap().get("task")))
                        .flatMap(check -> check.runs().stream());
        return runs.filter(run -> run.result() == PastRun.Result.OK).count() - successes;
    }

    /** Runs the simulation, and regularly passes the job's state and what it must be to the observer. */
    void simulate(BiConsumer<JobEvaluator, Truth> observer) {
        long brokenFrom = startOf(goodRuns);
        long pausedUntil = pausing == Pausing.NONE ? 0 : alertsFrom() + 3 * interval;
        long alertsFrom = pausing == Pausing.NONE ? alertsFrom() : alertsAfterPauseFrom(pausedUntil);
        schedulePause(brokenFrom - 1, pausedUntil);
        for (int run = 0; startOf(run) < alertsFrom + 3 * interval; run++) {
            scheduleRun(run);
            // The first observation sees a run in progress. The others see the time between runs.
            for (long offset : List.of(duration * 2 / 3, duration + 30, interval - 10)) {
                long time = startOf(run) + offset;
                Truth truth;
                if (time < brokenFrom || fate == Fate.HEALTHY) {
                    truth = hadWeekendHang && run >= 2 && time < startOf(5) + duration ? Truth.EITHER : Truth.QUIET;
                } else {
                    // A job that has only stopped is not due again before its next scheduled time.
                    boolean isExcused = time < pausedUntil
                            || (pausedUntil > 0 && fate == Fate.STOPS && time < dueAfter(pausedUntil - 1));
                    truth = isExcused ? Truth.QUIET : time > alertsFrom ? Truth.ALERTS : Truth.EITHER;
                }
                if (truth == Truth.ALERTS
                        || run < 10
                        || run % 20 == 0
                        || (pausedUntil > 0 && time > pausedUntil - interval && truth == Truth.QUIET)) {
                    at(time, () -> observer.accept(TestJobs.evaluator(replica.view(), Permissions.ALL, now()), truth));
                }
            }
        }
        events.sort(Comparator.comparingLong(Event::time));
        for (Event event : events) {
            replica.advanceTime(Duration.ofSeconds(event.time - now));
            now = event.time;
            event.action.run();
        }
    }

    /** Returns the latest time at which the manual allows a broken job to have no alert. */
    private long alertsFrom() {
        long lastRun = goodRuns == 0 ? startOf(0) : startOf(goodRuns - 1) + duration;
        boolean pushesEarly = reports == Reports.BOTH_PINGS_AND_EARLY_PUSH;
        return switch (fate) {
            case HEALTHY -> startOf(goodRuns) + 2 * HOUR;
            case STOPS -> dueAfter(lastRun);
            case HANGS -> dueAfter(pushesEarly ? startOf(goodRuns) + 1 : lastRun) + timeLimit();
            case CRASHES -> (pushesEarly ? startOf(goodRuns + failAfter - 1) : dueAfter(lastRun)) + timeLimit();
            case FAILS -> startOf(goodRuns + failAfter - 1) + duration;
        };
    }

    private long alertsAfterPauseFrom(long pausedUntil) {
        return fate == Fate.FAILS ? pausedUntil : dueAfter(pausedUntil + 1) + (fate == Fate.STOPS ? 0 : timeLimit());
    }

    private void schedulePause(long from, long until) {
        if (pausing == Pausing.NONE) {
            return;
        }
        Duration length = Duration.ofSeconds(until - from).plusDays(pausing == Pausing.JOB_AND_RESUME ? 100 : 0);
        at(from, () -> {
            List<Command.PausedCheck> checks =
                    TestJobs.evaluator(replica.view(), Permissions.ALL, now()).findGroupsByCheck(JOB).keySet().stream()
                            .filter(key -> pausing == Pausing.CHECK
                                    && !"short".equals(key.asMap().get("task"))
                                    && (neighbor == Neighbor.NONE
                                            || !neighbor.name(1)
                                                    .equals(key.asMap().get("task"))))
                            .map(key -> new Command.PausedCheck(key, key))
                            .toList();
            replica.run(new Command.SetPauses(JOB, checks, length, "ann", "", ""));
        });
        if (pausing == Pausing.JOB_AND_RESUME) {
            at(until, () -> replica.run(new Command.SetPauses(JOB, List.of(), Duration.ZERO, "ann", "", "")));
        }
    }

    private long dueAfter(long lastRun) {
        return usesCron
                ? (lastRun / interval + 1) * interval + HOUR
                : lastRun + interval + DueTime.toleranceFor(interval);
    }

    private long timeLimit() {
        if (!sendsStart() || hasMaxDuration) {
            return sendsStart() ? duration + 600 : 0;
        }
        return goodRuns == 0 ? 12 * HOUR : Math.max(HOUR, 2 * duration);
    }

    private long startOf(int run) {
        return run * interval + 5;
    }

    private boolean sendsStart() {
        return reports != Reports.END_PING && reports != Reports.PUSH;
    }

    private void scheduleRun(int run) {
        for (long time = startOf(run); hasShortSibling && time < startOf(run + 1); time += HOUR / 2) {
            GroupingKey sibling = TestPushes.key(JOB, "task", "short");
            at(time, () -> ping(sibling, START, -1));
            at(time + 1, () -> ping(sibling, SUCCESS, -1));
        }
        if (neighbor != Neighbor.NONE) {
            GroupingKey healthy = TestPushes.key(JOB, "task", neighbor.name(1));
            at(startOf(run) + 30, () -> report(healthy, -1, /* succeeds= */ true));
        }
        boolean isBroken = run >= goodRuns && fate != Fate.HEALTHY;
        boolean isWeekendHang = hadWeekendHang && run == 2;
        if ((hadWeekendHang && (run == 3 || run == 4))
                || (isBroken && (fate == Fate.STOPS || (fate == Fate.HANGS && run > goodRuns)))) {
            return;
        }
        long start = startOf(run);
        long end = isWeekendHang ? startOf(5) - 60 : start + duration;
        // fail_after tolerates a single failure.
        boolean succeeds = !isBroken && !isWeekendHang && !(failAfter > 1 && run % 7 == 3);
        GroupingKey key = keyOf(run);
        if (cleanup == Cleanup.DELETE_BEFORE_RUN) {
            at(start, () -> replica.run(new Command.Delete(keyOf(run - 1))));
        }
        if (sendsStart()) {
            at(hasLateStart && run == 6 ? end + 1 : start, () -> ping(key, START, run));
        }
        if (reports == Reports.BOTH_PINGS_AND_EARLY_PUSH) {
            at(start + 1, () -> push(key, 1));
            // Until the first ping of its run arrives, the push is a run of its own.
            at(start + 1, () -> successes += hasLateStart && run == 6 ? 1 : 0);
            at(end, () -> successes -= hasLateStart && run == 6 ? 1 : 0);
        }
        if (!isBroken || fate == Fate.FAILS) {
            at(end, () -> finishRun(key, run, succeeds));
        }
        at(end + 5, () -> cleanUp(key, succeeds, run));
    }

    private void finishRun(GroupingKey key, int run, boolean succeeds) {
        successes += succeeds ? 1 : 0;
        report(key, run, succeeds);
    }

    private void report(GroupingKey key, int run, boolean succeeds) {
        if (reports == Reports.PUSH || reports == Reports.BOTH_PINGS_AND_FINAL_PUSH) {
            push(key, succeeds ? 1 : 0);
        }
        if (reports != Reports.PUSH) {
            ping(key, succeeds ? SUCCESS : failure, run);
        }
    }

    private void cleanUp(GroupingKey key, boolean hasSucceeded, int run) {
        if (cleanup == Cleanup.DELETE_AFTER_RUN || (cleanup == Cleanup.DELETE_AFTER_SUCCESS && hasSucceeded)) {
            replica.run(new Command.Delete(key));
        }
        for (int tick = 0; tick < 3 && cleanup == Cleanup.EXPIRY; tick++) {
            replica.run(new Command.Expire(replica.view().rules().clock().nowNanos(), Long.MAX_VALUE, List.of(key)));
        }
        if (run % 20 == 0) {
            new RunPruner(
                            TestJobs.EVALUATORS,
                            replica::view,
                            command -> CompletableFuture.completedFuture(replica.run(command)),
                            () -> true)
                    .run(now());
        }
    }

    private GroupingKey keyOf(int run) {
        return hasPods
                ? TestPushes.key(
                        JOB, "task", neighbor.name(0), "pod", "etl-" + (29_000_000 + run * interval / 60) + "-x7k2p")
                : TestPushes.key(JOB, "task", neighbor.name(0));
    }

    private void push(GroupingKey key, int ok) {
        byte[] value = Metric.newBuilder()
                .setGauge(Gauge.newBuilder().setValue(ok))
                .build()
                .toByteArray();
        replica.run(TestPushes.put(
                key,
                TestPushes.family("ok", MetricType.GAUGE, new PushedMetric(List.of(), value, Optional.empty(), true))));
    }

    /**
     * Sends a ping. A negative run number stands for a run of another check, which has no run ID.
     *
     * @param result the text that reports the result, with {@code QUERY} in place of the other parameters
     */
    private void ping(GroupingKey key, String result, int run) {
        boolean hasRunId = hasRunIds && run >= 0;
        StringBuilder query = new StringBuilder(hasRunId ? "rid=run-" + run : "");
        parameters.forEach(
                (name, value) -> query.append('&').append(name).append('=').append(value.replace(' ', '+')));
        StringBuilder url = new StringBuilder("/ping/job/" + JOB);
        key.labels().stream()
                .filter(label -> !label.name().equals(GroupingKey.JOB))
                .forEach(label ->
                        url.append('/').append(label.name()).append('/').append(label.value()));
        for (int attempt = 0; attempt < (retriesPings && hasRunId ? 2 : 1); attempt++) {
            replica.run(TestPings.parse(url + result.replace("QUERY", query)));
        }
    }

    private void at(long time, Runnable action) {
        events.add(new Event(time, action));
    }

    private Instant now() {
        return Instant.ofEpochSecond(now, TestReplica.START_NANOS);
    }

    @SafeVarargs
    private <T> T choose(String name, T... options) {
        T choice = options[random.nextInt(options.length)];
        choices.put(name, choice);
        return choice;
    }

    @Override
    public String toString() {
        return choices + " after " + Duration.ofSeconds(now);
    }
}
