package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;

/** Compares the resident memory and scrape times of one node and a Pushgateway as the group count and the load grow. */
record MemoryBench(Plan plan, Table table, String column, Subject subject) {
    private static final String PUSHGATEWAY = "Pushgateway, no checks";
    private static final double SETTLE_SECONDS = 10;
    private static final double STEADY_SECONDS = 60;
    private static final double STEADY_PER_SECOND = 50;
    private static final double BURST_SECONDS = 15;
    private static final double SHRINK_SECONDS = 30;

    static Table run(Plan plan) throws Exception {
        Table table = new Table(
                PUSHGATEWAY,
                Setup.DEFAULT.column(1),
                Setup.THROUGHPUT.column(1),
                Setup.WITHOUT_CACHE.column(1),
                PUSHGATEWAY);
        try (TestRun run = new TestRun(Path.of("bench/memory"))) {
            new MemoryBench(plan, table, PUSHGATEWAY, PushgatewaySubject.start(run)).measure(true);
        }
        for (Setup setup : Setup.ALL) {
            try (TestRun run = new TestRun(Path.of("bench/memory"))) {
                Subject node = QuorumgateSubject.start(run, 1, setup);
                new MemoryBench(plan, table, setup.column(1), node).measure(setup.equals(Setup.DEFAULT));
            }
        }
        return table;
    }

    private void measure(boolean grows) throws Exception {
        plan.pause(SETTLE_SECONDS);
        add("empty");
        PushLoad few = new PushLoad(subject, plan.groups(1_000));
        ScrapeLoad scrapes = new ScrapeLoad(subject);
        few.fill(1);
        scrapes.eachSecondDuring(() -> few.runAt(STEADY_PER_SECOND, 1, plan.seconds(STEADY_SECONDS)));
        add("%,d groups, 50 pushes and a scrape each second".formatted(plan.groups(1_000)));
        if (grows) {
            grow(scrapes);
        }
    }

    private void grow(ScrapeLoad scrapes) throws Exception {
        new PushLoad(subject, plan.groups(10_000)).fill(1);
        for (int round = 0; round < plan.rounds(); round++) {
            scrapes.identity();
            scrapes.gzip();
        }
        add("%,d groups, after plain and gzip scrapes".formatted(plan.groups(10_000)));
        plan.saturate(subject, BURST_SECONDS);
        add("then after pushes at full speed");
        plan.pause(SHRINK_SECONDS);
        add("%.0f s later".formatted(plan.seconds(SHRINK_SECONDS)));
        String many = "%,d groups".formatted(plan.groups(100_000));
        new PushLoad(subject, plan.groups(100_000)).fill(Plan.CLIENTS);
        table.add("gzip scrape, " + many + ", all changed, ms", column, scrapes.gzip() * 1e3);
        for (int round = 0; round < plan.rounds(); round++) {
            new PushLoad(subject, plan.groups(1_000)).fill(Plan.CLIENTS);
            table.add("gzip scrape, " + many + ", 1 % changed, ms", column, scrapes.gzip() * 1e3);
        }
        add(many + ", after these scrapes");
    }

    private void add(String when) throws IOException {
        table.add(
                "resident MiB, " + when,
                column,
                ProcessFigures.residentMib(subject.pids().get(0)));
    }
}
