package dev.quorumgate.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures what job monitoring costs when each of 50,000 runs has left its own group behind. */
record OldRunsBench(BenchPlan plan, List<NodeSetup> setups) {
    private static final int SENDERS = 500;
    private static final int RUNS = 100;
    private static final int REQUESTS = 20;

    /**
     * The expected interval between runs. It is longer than one measurement, so that the jobs do not become overdue.
     */
    private static final int INTERVAL_SECONDS = 30;

    private enum Workload {
        JOBS("500 jobs under a rule", "\"job\":\"etl%d\",\"instance\":\"%d\""),
        TASKS("500 tasks of one job", "\"job\":\"dag\",\"task\":\"t%d\",\"run_id\":\"%d\"");

        private final String title;
        private final String labels;

        Workload(String title, String labels) {
            this.title = title;
            this.labels = labels;
        }
    }

    Table run() throws IOException, InterruptedException {
        String[] columns = setups.stream().map(setup -> setup.columnTitle(1)).toArray(String[]::new);
        Table table = new Table(columns[columns.length - 1], columns);
        for (Workload workload : Workload.values()) {
            try (ConcurrentClusters nodes = new ConcurrentClusters()) {
                Map<String, BenchSubject> subjects = nodes.start(setups, 1);
                for (BenchSubject subject : subjects.values()) {
                    pushOldRuns((QuorumgateSubject) subject, workload);
                }
                TimeUnit.SECONDS.sleep(INTERVAL_SECONDS + 2); // the stored runs become old
                measure(subjects, workload, table);
            }
        }
        return table;
    }

    private void pushOldRuns(QuorumgateSubject subject, Workload workload) throws IOException, InterruptedException {
        if (workload == Workload.JOBS) {
            subject.cluster()
                    .cli()
                    .applyRules("rules: [{match: '{}', expected_every: " + INTERVAL_SECONDS + "s, grace: 1s}]");
        }
        for (int run = plan.rounds(); run < plan.scaleCount(RUNS); run++) {
            pushRun(subject, workload, run);
        }
    }

    private void measure(Map<String, BenchSubject> subjects, Workload workload, Table table) throws IOException {
        for (int round = 0; round < plan.rounds(); round++) {
            for (Map.Entry<String, BenchSubject> column : subjects.entrySet()) {
                pushRun(column.getValue(), workload, RUNS + round);
                table.add(
                        workload.title + ": CPU for a scrape, ms",
                        column.getKey(),
                        cpuMillisPerRequest(column.getValue(), "/metrics"));
                table.add(
                        workload.title + ": CPU for the job list, ms",
                        column.getKey(),
                        cpuMillisPerRequest(column.getValue(), "/"));
            }
        }
    }

    private static void pushRun(BenchSubject subject, Workload workload, int run) throws IOException {
        String body = IntStream.range(0, SENDERS)
                .mapToObj(sender -> "{\"labels\":{" + workload.labels.formatted(sender, 7_245_790_000L + run)
                        + "},\"body\":\"rows 5\\n\",\"method\":\"PUT\"}")
                .collect(Collectors.joining(",", "{\"pushes\":[", "]}"));
        send(
                subject,
                RawHttp.buildRequest(
                        "POST",
                        "/api/v2/push",
                        body.getBytes(StandardCharsets.UTF_8),
                        "Content-Type: application/json"),
                1);
    }

    private static double cpuMillisPerRequest(BenchSubject subject, String path) throws IOException {
        byte[] request = RawHttp.buildGet(path, "Accept-Encoding: gzip");
        send(subject, request, 3);
        double before = ProcessStats.cpuSeconds(subject.pids().get(0));
        send(subject, request, REQUESTS);
        return (ProcessStats.cpuSeconds(subject.pids().get(0)) - before) * 1e3 / REQUESTS;
    }

    private static void send(BenchSubject subject, byte[] request, int times) throws IOException {
        try (RawHttp connection = subject.connect(0)) {
            for (int i = 0; i < times; i++) {
                int status = connection.send(request).status();
                if (status != 200) {
                    throw new IOException("the node returned " + status);
                }
            }
        }
    }
}
