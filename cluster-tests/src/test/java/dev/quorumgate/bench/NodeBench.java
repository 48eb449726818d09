package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Path;
import java.util.List;

/** Compares one node with a Pushgateway, with a node that serves HTTPS, and with another version. */
final class NodeBench {
    static final double WARM_UP_SECONDS = 45;

    /** Long enough to include pauses of the garbage collector, which the median of short rounds would hide. */
    private static final double STEADY_SECONDS = 25;

    private static final double STEADY_PER_SECOND = 200;
    private static final int STEADY_CLIENTS = 16;

    private final Plan plan;

    NodeBench(Plan plan) {
        this.plan = plan;
    }

    String run() throws Exception {
        Table table = new Table("Pushgateway", "1 node", "Pushgateway");
        Table tls = new Table("1 node, HTTP", "1 node, HTTPS", "1 node, HTTP");
        try (TestRun run = new TestRun(Path.of("bench/one"))) {
            long begun = System.nanoTime();
            Subject node = QuorumgateSubject.start(run, 1, List.of());
            table.add("start until ready, s", "1 node", (System.nanoTime() - begun) / 1e9);
            plan.saturate(node, WARM_UP_SECONDS);
            try (TestRun secured = new TestRun(Path.of("bench/tls"))) {
                Subject https = QuorumgateSubject.startWithTls(secured);
                plan.saturate(https, WARM_UP_SECONDS);
                new Pair(plan, tls, https, node).pushes("warm");
            }
            Pair pair = new Pair(plan, table, node, PushgatewaySubject.start(run));
            pair.pushes("warm");
            pair.idle();
            for (Subject subject : pair.both()) {
                scrapes(pair, subject);
            }
        }
        return table + "\n" + tls;
    }

    /** Compares with a node of another checkout. Small differences need more rounds. */
    Table against(Path checkout) throws Exception {
        Table table = new Table("other checkout", "this checkout", "other checkout");
        try (TestRun ours = new TestRun(Path.of("bench/this"));
                TestRun other = new TestRun(Path.of("bench/other"))) {
            Pair pair = new Pair(
                    new Plan(3 * plan.rounds(), plan.scale()),
                    table,
                    QuorumgateSubject.startOf(ours, Build.root()),
                    QuorumgateSubject.startOf(other, checkout));
            for (Subject subject : pair.both()) {
                plan.saturate(subject, WARM_UP_SECONDS);
            }
            pair.pushes("warm");
        }
        return table;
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
