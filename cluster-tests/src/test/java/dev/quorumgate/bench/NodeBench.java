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

    private final BenchPlan plan;

    NodeBench(BenchPlan plan) {
        this.plan = plan;
    }

    /** Measures the push rate of each setup, and of a Pushgateway with and without its consistency check. */
    Table measurePushRates(List<NodeSetup> setups) throws Exception {
        try (ConcurrentClusters nodes = new ConcurrentClusters();
                TestRun run = new TestRun(Path.of("bench/one"))) {
            Map<String, BenchSubject> subjects = nodes.start(setups, 1);
            for (BenchSubject node : subjects.values()) {
                plan.saturate(node, WARM_UP_SECONDS);
            }
            subjects.put(UNCHECKED, PushgatewaySubject.start(run));
            Table table = new Table(
                    UNCHECKED,
                    Stream.concat(subjects.keySet().stream(), Stream.of(CHECKED))
                            .toArray(String[]::new));
            for (int round = 0; round < PairedComparison.ROUNDS_FACTOR * plan.rounds(); round++) {
                for (Map.Entry<String, BenchSubject> column : subjects.entrySet()) {
                    table.add(
                            RATE,
                            column.getKey(),
                            plan.saturate(column.getValue(), PairedComparison.ROUND_SECONDS)
                                    .perSecond());
                }
            }
            // With the consistency check, a push takes seconds, so there is one long round. Latency grows with the
            // number of stored groups.
            BenchSubject checked = PushgatewaySubject.startWithDefaults(run);
            new PushLoad(checked, plan.scaleCount(1_000)).createGroups(BenchPlan.CLIENTS);
            table.add(RATE, CHECKED, plan.saturate(checked, CHECKED_SECONDS).perSecond());
            return table;
        }
    }

    String run() throws Exception {
        Table table = new Table(UNCHECKED, NodeSetup.DEFAULT.columnTitle(1), UNCHECKED);
        Table tls = new Table("1 node, HTTP", "1 node, HTTPS", "1 node, HTTP");
        try (TestRun run = new TestRun(Path.of("bench/one"))) {
            BenchSubject node = QuorumgateSubject.start(run, 1, NodeSetup.DEFAULT);
            plan.saturate(node, WARM_UP_SECONDS);
            try (TestRun secured = new TestRun(Path.of("bench/tls"))) {
                BenchSubject https = QuorumgateSubject.startWithTls(secured);
                plan.saturate(https, WARM_UP_SECONDS);
                new PairedComparison(plan, tls, https, node).measurePushes("warm");
            }
            PairedComparison pair = new PairedComparison(plan, table, node, PushgatewaySubject.start(run));
            pair.measureIdleCpu();
            for (BenchSubject subject : pair.subjects()) {
                measureScrapes(pair, subject);
            }
        }
        return table + "\n" + tls;
    }

    private void measureScrapes(PairedComparison pair, BenchSubject subject) throws Exception {
        int groups = plan.scaleCount(10_000);
        PushLoad load = new PushLoad(subject, groups);
        load.createGroups(BenchPlan.CLIENTS);
        ScrapeLoad scrapes = new ScrapeLoad(subject);
        scrapes.timeGzipScrape();
        PushLoad.Result steady = scrapes.runWhileScraping(
                () -> load.runAtRate(STEADY_PER_SECOND, STEADY_CLIENTS, plan.scaleSeconds(STEADY_SECONDS)));
        pair.addResult(
                "push p99 at 200/s, %,d groups scraped each second, ms".formatted(groups), subject, steady.p99Millis());
        scrapes.timeGzipScrape();
        for (int round = 0; round < plan.rounds(); round++) {
            pair.addResult(
                    "gzip scrape of %,d unchanged groups, ms".formatted(groups),
                    subject,
                    scrapes.timeGzipScrape() * 1e3);
            pair.addResult("size of that scrape, MB", subject, scrapes.lastResponseBytes() / 1e6);
        }
    }
}
