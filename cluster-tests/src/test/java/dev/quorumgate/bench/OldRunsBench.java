package dev.quorumgate.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.SocketFactory;

/** Measures what job monitoring costs when each of 50,000 runs has left its own group behind. */
record OldRunsBench(Plan plan, List<Setup> setups) {
    private static final int SENDERS = 500;
    private static final int RUNS = 100;
    private static final int REQUESTS = 20;

    /**
     * The expected interval between runs. It is longer than one measurement, so that the jobs do not become overdue.
     */
    private static final int INTERVAL_SECONDS = 30;

    private enum Shape {
        JOBS("500 jobs under a rule", "\"job\":\"etl%d\",\"instance\":\"%d\""),
        TASKS("500 tasks of one job", "\"job\":\"dag\",\"task\":\"t%d\",\"run_id\":\"%d\"");

        private final String title;
        private final String labels;

        Shape(String title, String labels) {
            this.title = title;
            this.labels = labels;
        }
    }

    Table run() throws IOException, InterruptedException {
        String[] columns = setups.stream().map(setup -> setup.column(1)).toArray(String[]::new);
        Table table = new Table(columns[columns.length - 1], columns);
        for (Shape shape : Shape.values()) {
            try (SideBySide nodes = new SideBySide()) {
                Map<String, Subject> subjects = nodes.start(setups, 1);
                for (Subject subject : subjects.values()) {
                    fill((QuorumgateSubject) subject, shape);
                }
                TimeUnit.SECONDS.sleep(INTERVAL_SECONDS + 2); // the stored runs become old
                measure(subjects, shape, table);
            }
        }
        return table;
    }

    private void fill(QuorumgateSubject subject, Shape shape) throws IOException, InterruptedException {
        if (shape == Shape.JOBS) {
            subject.cluster()
                    .cli()
                    .applyRules("rules: [{match: '{}', expected_every: " + INTERVAL_SECONDS + "s, grace: 1s}]");
        }
        for (int run = plan.rounds(); run < plan.groups(RUNS); run++) {
            push(subject, shape, run);
        }
    }

    private void measure(Map<String, Subject> subjects, Shape shape, Table table) throws IOException {
        for (int round = 0; round < plan.rounds(); round++) {
            for (Map.Entry<String, Subject> each : subjects.entrySet()) {
                push(each.getValue(), shape, RUNS + round);
                table.add(
                        shape.title + ": CPU for a scrape, ms", each.getKey(), cpuMillis(each.getValue(), "/metrics"));
                table.add(shape.title + ": CPU for the job list, ms", each.getKey(), cpuMillis(each.getValue(), "/"));
            }
        }
    }

    private static void push(Subject subject, Shape shape, int run) throws IOException {
        String body = IntStream.range(0, SENDERS)
                .mapToObj(sender -> "{\"labels\":{" + shape.labels.formatted(sender, 7_245_790_000L + run)
                        + "},\"body\":\"rows 5\\n\",\"method\":\"PUT\"}")
                .collect(Collectors.joining(",", "{\"pushes\":[", "]}"));
        send(
                subject,
                RawHttp.withBody(
                        "POST",
                        "/api/v2/push",
                        body.getBytes(StandardCharsets.UTF_8),
                        "Content-Type: application/json"),
                1);
    }

    private static double cpuMillis(Subject subject, String path) throws IOException {
        byte[] request = RawHttp.get(path, "Accept-Encoding: gzip");
        send(subject, request, 3);
        double before = ProcessFigures.cpuSeconds(subject.pids().get(0));
        send(subject, request, REQUESTS);
        return (ProcessFigures.cpuSeconds(subject.pids().get(0)) - before) * 1e3 / REQUESTS;
    }

    private static void send(Subject subject, byte[] request, int times) throws IOException {
        try (RawHttp connection = new RawHttp(subject.addresses().get(0), SocketFactory.getDefault())) {
            for (int i = 0; i < times; i++) {
                int status = connection.send(request).status();
                if (status != 200) {
                    throw new IOException("the node returned " + status);
                }
            }
        }
    }
}
