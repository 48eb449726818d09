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
record GrowthBench(BenchPlan plan, Table table, QuorumgateSubject node, int groups) {
    private static final double ROUND_SECONDS = 4;

    /** An idle node returns unused heap within this time. */
    private static final double SHRINK_SECONDS = 30;

    static Table run(BenchPlan plan) throws IOException, InterruptedException {
        List<Integer> sizes = List.of(plan.scaleCount(1_000), plan.scaleCount(10_000), plan.scaleCount(100_000));
        Table table = new Table(
                columnTitle(sizes.get(0)),
                sizes.stream().map(GrowthBench::columnTitle).toArray(String[]::new));
        try (TestRun smallRun = new TestRun(Path.of("bench/few"));
                TestRun mediumRun = new TestRun(Path.of("bench/more"));
                TestRun largeRun = new TestRun(Path.of("bench/many"))) {
            List<GrowthBench> benches = new ArrayList<>();
            for (TestRun run : List.of(smallRun, mediumRun, largeRun)) {
                GrowthBench bench = new GrowthBench(
                        plan, table, QuorumgateSubject.start(run, 1, NodeSetup.DEFAULT), sizes.get(benches.size()));
                bench.fillAndWarmUp();
                benches.add(bench);
            }
            for (int round = 0; round < 2 * plan.rounds(); round++) {
                for (GrowthBench bench : benches) {
                    bench.measurePushes();
                }
            }
            for (GrowthBench bench : benches) {
                bench.measureScrapes();
            }
            TimeUnit.SECONDS.sleep((long) plan.scaleSeconds(SHRINK_SECONDS));
            for (GrowthBench bench : benches) {
                bench.measureIdleAndRestart();
            }
        }
        return table;
    }

    private void fillAndWarmUp() throws IOException, InterruptedException {
        PushLoad load = new PushLoad(node, groups);
        load.createGroups(BenchPlan.CLIENTS);
        load.run(BenchPlan.CLIENTS, plan.scaleSeconds(NodeBench.WARM_UP_SECONDS));
    }

    private void measurePushes() throws IOException, InterruptedException {
        PushLoad.Result result = new PushLoad(node, groups).run(BenchPlan.CLIENTS, plan.scaleSeconds(ROUND_SECONDS));
        addResult("pushes/s", result.perSecond());
        addResult("CPU for a push, µs", result.cpuMicros());
    }

    private void measureScrapes() throws IOException, InterruptedException {
        PushLoad load = new PushLoad(node, groups);
        addResult(
                "push p50, one client, ms",
                load.run(1, plan.scaleSeconds(ROUND_SECONDS)).p50Millis());
        ScrapeLoad scrapes = new ScrapeLoad(node);
        addResult("gzip scrape, all groups changed, ms", scrapes.timeGzipScrape() * 1e3);
        for (int round = 0; round < plan.rounds(); round++) {
            new PushLoad(node, groups / 100).createGroups(BenchPlan.CLIENTS);
            addResult("gzip scrape, 1 % changed, ms", scrapes.timeGzipScrape() * 1e3);
            addResult("gzip scrape, unchanged, ms", scrapes.timeGzipScrape() * 1e3);

            addResult(
                    "first byte of the web page, ms", new PageLoad(node).fetch().firstByteSeconds() * 1e3);
        }
        addResult(
                "memory after the load, MiB",
                ProcessStats.residentMib(node.pids().get(0)));
    }

    private void measureIdleAndRestart() throws IOException, InterruptedException {
        addResult("memory when idle, MiB", ProcessStats.residentMib(node.pids().get(0)));
        // Measured after the memory, because an uncompressed scrape makes the node cache the plain text, which
        // Prometheus's scrapes do not.
        ScrapeLoad scrapes = new ScrapeLoad(node);
        scrapes.timePlainScrape();
        for (int round = 0; round < plan.rounds(); round++) {
            addResult("plain scrape, unchanged, ms", scrapes.timePlainScrape() * 1e3);
        }
        ClusterNode clusterNode = node.cluster().node("n1");
        clusterNode.process().stop();
        long startNanos = System.nanoTime();
        clusterNode.start();
        TestCluster.awaitReady(clusterNode);
        addResult("start until ready, s", (System.nanoTime() - startNanos) / 1e9);
        addResult("gzip scrape right after that, ms", scrapes.timeGzipScrape() * 1e3);
    }

    private void addResult(String row, double value) {
        table.add(row, columnTitle(groups), value);
    }

    private static String columnTitle(int groups) {
        return "%,d groups".formatted(groups);
    }
}
