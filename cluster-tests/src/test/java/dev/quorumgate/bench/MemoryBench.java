package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;

/** Compares the resident memory and scrape times of one node and a Pushgateway as the group count and the load grow. */
record MemoryBench(BenchPlan plan, Table table, String column, BenchSubject subject) {
    private static final String PUSHGATEWAY = "Pushgateway, no checks";
    private static final double SETTLE_SECONDS = 35;
    private static final double STEADY_SECONDS = 60;
    private static final double STEADY_PER_SECOND = 50;
    private static final double BURST_SECONDS = 15;
    private static final double SHRINK_SECONDS = 30;

    static Table run(BenchPlan plan) throws Exception {
        Table table = new Table(
                PUSHGATEWAY,
                NodeSetup.DEFAULT.columnTitle(1),
                NodeSetup.BURST.columnTitle(1),
                NodeSetup.WITHOUT_CACHE.columnTitle(1),
                PUSHGATEWAY);
        try (TestRun run = new TestRun(Path.of("bench/memory"))) {
            new MemoryBench(plan, table, PUSHGATEWAY, PushgatewaySubject.start(run)).measure(true);
        }
        for (NodeSetup setup : NodeSetup.ALL) {
            try (TestRun run = new TestRun(Path.of("bench/memory"))) {
                BenchSubject node = QuorumgateSubject.start(run, 1, setup);
                new MemoryBench(plan, table, setup.columnTitle(1), node).measure(setup.equals(NodeSetup.DEFAULT));
            }
        }
        return table;
    }

    private void measure(boolean includeGrowth) throws Exception {
        plan.pause(SETTLE_SECONDS);
        recordMemory("empty");
        PushLoad smallLoad = new PushLoad(subject, plan.scaleCount(1_000));
        ScrapeLoad scrapes = new ScrapeLoad(subject);
        smallLoad.createGroups(1);
        scrapes.runWhileScraping(() -> smallLoad.runAtRate(STEADY_PER_SECOND, 1, plan.scaleSeconds(STEADY_SECONDS)));
        recordMemory("%,d groups, 50 pushes and a scrape each second".formatted(plan.scaleCount(1_000)));
        if (includeGrowth) {
            measureGrowth(scrapes);
        }
    }

    private void measureGrowth(ScrapeLoad scrapes) throws Exception {
        new PushLoad(subject, plan.scaleCount(10_000)).createGroups(1);
        for (int round = 0; round < plan.rounds(); round++) {
            scrapes.timePlainScrape();
            scrapes.timeGzipScrape();
        }
        recordMemory("%,d groups, after plain and gzip scrapes".formatted(plan.scaleCount(10_000)));
        plan.saturate(subject, BURST_SECONDS);
        recordMemory("then after pushes at full speed");
        plan.pause(SHRINK_SECONDS);
        recordMemory("%.0f s later".formatted(plan.scaleSeconds(SHRINK_SECONDS)));
        String groupsLabel = "%,d groups".formatted(plan.scaleCount(100_000));
        new PushLoad(subject, plan.scaleCount(100_000)).createGroups(BenchPlan.CLIENTS);
        table.add("gzip scrape, " + groupsLabel + ", all changed, ms", column, scrapes.timeGzipScrape() * 1e3);
        for (int round = 0; round < plan.rounds(); round++) {
            new PushLoad(subject, plan.scaleCount(1_000)).createGroups(BenchPlan.CLIENTS);
            table.add("gzip scrape, " + groupsLabel + ", 1 % changed, ms", column, scrapes.timeGzipScrape() * 1e3);
        }
        recordMemory(groupsLabel + ", after these scrapes");
    }

    private void recordMemory(String phase) throws IOException {
        table.add(
                "resident MiB, " + phase,
                column,
                ProcessStats.residentMib(subject.pids().get(0)));
    }
}
