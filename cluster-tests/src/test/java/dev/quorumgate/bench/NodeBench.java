package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Compares one node with a Pushgateway, and with a node that serves HTTPS. */
final class NodeBench {
    static final double WARM_UP_SECONDS = 45;

    /**
     * The duration of the constant-rate load. It is long enough to include GC pauses, which the median of short rounds
     * would hide.
     */
    private static final double STEADY_SECONDS = 25;

    private static final double STEADY_PER_SECOND = 200;
    private static final int STEADY_CLIENTS = 16;
    private static final double CHECKED_SECONDS = 10;
    private static final String RATE = "pushes/s, warm";
    private static final String UNCHECKED = "Pushgateway, no checks";
    private static final String CHECKED = "Pushgateway, defaults";

    private final Plan plan;

    NodeBench(Plan plan) {
        this.plan = plan;
    }

    /** Measures the push rate of each setup, and of a Pushgateway with and without its consistency check. */
    Table rates(List<Setup> setups) throws Exception {
        try (SideBySide nodes = new SideBySide();
                TestRun run = new TestRun(Path.of("bench/one"))) {
            Map<String, Subject> subjects = nodes.start(setups, 1);
            for (Subject node : subjects.values()) {
                plan.saturate(node, WARM_UP_SECONDS);
            }
            subjects.put(UNCHECKED, PushgatewaySubject.start(run));
            Table table = new Table(
                    UNCHECKED,
                    Stream.concat(subjects.keySet().stream(), Stream.of(CHECKED))
                            .toArray(String[]::new));
            for (int round = 0; round < Pair.ROUNDS_FACTOR * plan.rounds(); round++) {
                for (Map.Entry<String, Subject> each : subjects.entrySet()) {
                    table.add(
                            RATE,
                            each.getKey(),
                            plan.saturate(each.getValue(), Pair.ROUND_SECONDS).perSecond());
                }
            }
            // With the consistency check, a push takes seconds, so there is one long round. Latency grows with the
            // number of stored groups.
            Subject checked = PushgatewaySubject.startWithDefaults(run);
            new PushLoad(checked, plan.groups(1_000)).fill(Plan.CLIENTS);
            table.add(RATE, CHECKED, plan.saturate(checked, CHECKED_SECONDS).perSecond());
            return table;
        }
    }

    String run() throws Exception {
        Table table = new Table(UNCHECKED, Setup.DEFAULT.column(1), UNCHECKED);
        Table tls = new Table("1 node, HTTP", "1 node, HTTPS", "1 node, HTTP");
        try (TestRun run = new TestRun(Path.of("bench/one"))) {
            Subject node = QuorumgateSubject.start(run, 1, Setup.DEFAULT);
            plan.saturate(node, WARM_UP_SECONDS);
            try (TestRun secured = new TestRun(Path.of("bench/tls"))) {
                Subject https = QuorumgateSubject.startWithTls(secured);
                plan.saturate(https, WARM_UP_SECONDS);
                new Pair(plan, tls, https, node).pushes("warm");
            }
            Pair pair = new Pair(plan, table, node, PushgatewaySubject.start(run));
            pair.idle();
            for (Subject subject : pair.both()) {
                scrapes(pair, subject);
            }
        }
        return table + "\n" + tls;
    }

    private void scrapes(Pair pair, Subject subject) throws Exception {
        int groups = plan.groups(10_000);
        PushLoad load = new PushLoad(subject, groups);
        load.fill(Plan.CLIENTS);
        ScrapeLoad scrapes = new ScrapeLoad(subject);
        scrapes.gzip();
        PushLoad.Result steady = scrapes.eachSecondDuring(
                () -> load.runAt(STEADY_PER_SECOND, STEADY_CLIENTS, plan.seconds(STEADY_SECONDS)));
        pair.add(
                "push p99 at 200/s, %,d groups scraped each second, ms".formatted(groups), subject, steady.p99Millis());
        scrapes.gzip();
        for (int round = 0; round < plan.rounds(); round++) {
            pair.add("gzip scrape of %,d unchanged groups, ms".formatted(groups), subject, scrapes.gzip() * 1e3);
            pair.add("size of that scrape, MB", subject, scrapes.bytes() / 1e6);
        }
    }
}
