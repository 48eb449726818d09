package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures how performance scales with the number of groups. Three standalone nodes hold 1,000, 10,000 and 100,000
 * groups of 12 series, and are measured in alternating rounds.
 */
record GrowthBench(Plan plan, Table table, QuorumgateSubject node, int groups) {
    private static final double ROUND_SECONDS = 4;

    /** An idle node returns unused heap within this time. */
    private static final double SHRINK_SECONDS = 30;

    static Table run(Plan plan) throws IOException, InterruptedException {
        List<Integer> sizes = List.of(plan.groups(1_000), plan.groups(10_000), plan.groups(100_000));
        Table table = new Table(
                column(sizes.get(0)), sizes.stream().map(GrowthBench::column).toArray(String[]::new));
        try (TestRun few = new TestRun(Path.of("bench/few"));
                TestRun more = new TestRun(Path.of("bench/more"));
                TestRun many = new TestRun(Path.of("bench/many"))) {
            List<GrowthBench> all = new ArrayList<>();
            for (TestRun run : List.of(few, more, many)) {
                GrowthBench bench = new GrowthBench(
                        plan, table, QuorumgateSubject.start(run, 1, Setup.DEFAULT), sizes.get(all.size()));
                bench.fillAndWarmUp();
                all.add(bench);
            }
            for (int round = 0; round < 2 * plan.rounds(); round++) {
                for (GrowthBench bench : all) {
                    bench.measurePushes();
                }
            }
            for (GrowthBench bench : all) {
                bench.measureScrapes();
            }
            TimeUnit.SECONDS.sleep((long) plan.seconds(SHRINK_SECONDS));
            for (GrowthBench bench : all) {
                bench.measureIdleAndRestart();
            }
        }
        return table;
    }

    private void fillAndWarmUp() throws IOException, InterruptedException {
        PushLoad load = new PushLoad(node, groups);
        load.fill(Plan.CLIENTS);
        load.run(Plan.CLIENTS, plan.seconds(NodeBench.WARM_UP_SECONDS));
    }

    private void measurePushes() throws IOException, InterruptedException {
        PushLoad.Result result = new PushLoad(node, groups).run(Plan.CLIENTS, plan.seconds(ROUND_SECONDS));
        add("pushes/s", result.perSecond());
        add("CPU for a push, µs", result.cpuMicros());
    }

    private void measureScrapes() throws IOException, InterruptedException {
        PushLoad load = new PushLoad(node, groups);
        add("push p50, one client, ms", load.run(1, plan.seconds(ROUND_SECONDS)).p50Millis());
        ScrapeLoad scrapes = new ScrapeLoad(node);
        add("gzip scrape, all groups changed, ms", scrapes.gzip() * 1e3);
        for (int round = 0; round < plan.rounds(); round++) {
            new PushLoad(node, groups / 100).fill(Plan.CLIENTS);
            add("gzip scrape, 1 % changed, ms", scrapes.gzip() * 1e3);
            add("gzip scrape, unchanged, ms", scrapes.gzip() * 1e3);

            add("first byte of the web page, ms", new PageLoad(node).open().firstByteSeconds() * 1e3);
        }
        add("memory after the load, MiB", ProcessFigures.residentMib(node.pids().get(0)));
    }

    private void measureIdleAndRestart() throws IOException, InterruptedException {
        add("memory when idle, MiB", ProcessFigures.residentMib(node.pids().get(0)));
        // Measured after the memory, because an uncompressed scrape makes the node cache the plain text, which
        // Prometheus's scrapes do not.
        ScrapeLoad scrapes = new ScrapeLoad(node);
        scrapes.identity();
        for (int round = 0; round < plan.rounds(); round++) {
            add("plain scrape, unchanged, ms", scrapes.identity() * 1e3);
        }
        ClusterNode only = node.cluster().node("n1");
        only.process().stop();
        long begun = System.nanoTime();
        only.start();
        TestCluster.awaitReady(only);
        add("start until ready, s", (System.nanoTime() - begun) / 1e9);
        add("gzip scrape right after that, ms", scrapes.gzip() * 1e3);
    }

    private void add(String row, double value) {
        table.add(row, column(groups), value);
    }

    private static String column(int groups) {
        return "%,d groups".formatted(groups);
    }
}
