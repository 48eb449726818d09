package dev.quorumgate.bench;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures the CPU time of job views, of pattern rules and of an import. Some groups change before each read. */
record ReadsBench(BenchPlan plan, List<NodeSetup> setups) {
    private static final int GROUPS = 10_000;
    private static final int RULES = 200;
    private static final int IMPORTED_GROUPS = 20_000;
    private static final int PUSHES_PER_REQUEST = 100;

    /** The CPU clock ticks every 10 ms, so a request is repeated until its average is meaningful. */
    private static final int REQUESTS_MAX = 20;

    private static final double CPU_SECONDS_MAX = 2;

    /** Changes a node's state, or reads it. */
    interface Step {
        void run(RawHttp connection) throws IOException;
    }

    /** Adds one node's measurements to its column. */
    private interface Workload {
        void measure(QuorumgateSubject subject, NodeSetup setup, Table table) throws IOException, InterruptedException;
    }

    Table run() throws IOException, InterruptedException {
        String[] columns = setups.stream().map(setup -> setup.columnTitle(1)).toArray(String[]::new);
        Table table = new Table(columns[columns.length - 1], columns);
        for (NodeSetup setup : setups) {
            for (Workload workload : List.<Workload>of(this::measureJobViews, this::measureRules)) {
                try (ConcurrentClusters nodes = new ConcurrentClusters()) {
                    workload.measure(QuorumgateSubject.start(nodes.newRun(), 1, setup), setup, table);
                }
            }
            measureImport(setup, table);
        }
        return table;
    }

    private void measureJobViews(QuorumgateSubject subject, NodeSetup setup, Table table) throws IOException {
        Random random = new Random(1);
        run(subject, connection -> get(connection, "/ping/job/small?expected_every=1d"));
        for (int hosts : List.of(plan.scaleCount(GROUPS / 10), plan.scaleCount(GROUPS))) {
            restartRuns(subject, IntStream.range(0, hosts));
            Step change = connection -> restartRuns(subject, random.ints(hosts / 100, 0, hosts));
            Map<String, String> paths = new LinkedHashMap<>();
            paths.put("the job list", "/api/v2/jobs");
            paths.put("the start page", "/");
            paths.put("a scrape of the job metrics", "/metrics?collect[]=jobs");
            paths.put("a full scrape", "/metrics");
            paths.put("one host's page", "/group?job=backup&instance=web0");
            paths.put("a small job's page", "/job?name=small");
            for (Map.Entry<String, String> path : paths.entrySet()) {
                table.add(
                        String.format(Locale.ROOT, "%,d running hosts, 1 %% changed: %s, ms", hosts, path.getKey()),
                        setup.columnTitle(1),
                        cpuMillisPerRequest(subject, change, path.getValue()));
            }
        }
    }

    /** Ends each host's run and starts the next. Concurrent pings share their disk writes. */
    private static void restartRuns(BenchSubject subject, IntStream hosts) {
        List<Integer> all = hosts.boxed().toList();
        Lists.partition(all, 1 + all.size() / BenchPlan.CLIENTS).stream()
                .map(part ->
                        CompletableFuture.runAsync(() -> restartRuns(subject, part), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void restartRuns(BenchSubject subject, List<Integer> hosts) {
        try {
            run(subject, connection -> {
                for (int host : hosts) {
                    for (String signal : List.of("0", "start")) {
                        get(
                                connection,
                                "/ping/job/backup/instance/web" + host + "/" + signal
                                        + "?expected_every=1d&run_labels=");
                    }
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void measureRules(QuorumgateSubject subject, NodeSetup setup, Table table)
            throws IOException, InterruptedException {
        int groups = plan.scaleCount(GROUPS);
        Random random = new Random(1);
        run(subject, connection -> push(connection, IntStream.range(0, groups)));
        String rules = IntStream.range(0, RULES)
                .mapToObj(team -> (team % 2 == 0 ? "instance=~`.*\\.team%d\\..*`" : "job=~`(etl|sync)-team%d-.+`")
                        .formatted(team))
                .map("- {match: '%s', expected_every: 1d}\n"::formatted)
                .collect(Collectors.joining("", "rules:\n", ""));
        String title = RULES + " pattern rules, 10 % changed: ";
        for (int round = 1; round <= plan.rounds(); round++) {
            double before = cpuSeconds(subject);
            runCli(subject, setup, rules.replace(": 1d", ": " + round + "d"), "rules", "apply", "-");
            table.add(title + "rules apply, ms", setup.columnTitle(1), (cpuSeconds(subject) - before) * 1e3);
        }
        Step change = connection -> push(connection, random.ints(groups / 10, 0, groups));
        table.add(
                title + "a scrape of the job metrics, ms",
                setup.columnTitle(1),
                cpuMillisPerRequest(subject, change, "/metrics?collect[]=jobs"));
        table.add(title + "a full scrape, ms", setup.columnTitle(1), cpuMillisPerRequest(subject, change, "/metrics"));
        table.add(title + "the Rules page, ms", setup.columnTitle(1), cpuMillisPerRequest(subject, change, "/rules"));
    }

    private static void push(RawHttp connection, IntStream groups) throws IOException {
        List<String> pushes = groups.distinct()
                .mapToObj(i -> """
                        {"labels":{"job":"etl-team%2$d-%3$d","instance":"host-%1$d.team%2$d.example.org"},\
                        "body":"rows 5\\n","method":"PUT"}""".formatted(i, i % RULES, i / RULES % 5))
                .toList();
        for (List<String> part : Lists.partition(pushes, PUSHES_PER_REQUEST)) {
            byte[] body = ("{\"pushes\":[" + String.join(",", part) + "]}").getBytes(StandardCharsets.UTF_8);
            send(connection, RawHttp.buildRequest("POST", "/api/v2/push", body, "Content-Type: application/json"));
        }
    }

    private void measureImport(NodeSetup setup, Table table) throws IOException, InterruptedException {
        int groups = plan.scaleCount(IMPORTED_GROUPS);
        try (ConcurrentClusters nodes = new ConcurrentClusters()) {
            // The source is another node, which serves the same API as a Pushgateway.
            QuorumgateSubject source = QuorumgateSubject.start(nodes.newRun(), 1, setup);
            run(source, connection -> push(connection, IntStream.range(0, groups)));
            QuorumgateSubject subject = QuorumgateSubject.start(nodes.newRun(), 1, setup);
            double before = cpuSeconds(subject);
            double cliSeconds = runCli(
                    subject,
                    setup,
                    "",
                    "import",
                    "http://127.0.0.1:" + source.addresses().get(0).getPort());
            table.add(
                    String.format(Locale.ROOT, "import of %,d groups: node and CLI, ms", groups),
                    setup.columnTitle(1),
                    (cpuSeconds(subject) - before + cliSeconds) * 1e3);
        }
    }

    /** Runs a command of the setup's own CLI, and returns its CPU time in seconds. */
    private static double runCli(QuorumgateSubject subject, NodeSetup setup, String input, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "bash",
                "-c",
                "LC_ALL=C; TIMEFORMAT=$'\\n%U %S'; time \"$@\"",
                "time",
                setup.launcher().toString()));
        command.addAll(List.of(arguments));
        int port = subject.cluster().runningNodes().get(0).address().adminPort();
        command.addAll(List.of("--endpoints=127.0.0.1:" + port, "--timeout=300s"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IOException(output);
        }
        return Stream.of(output.substring(output.lastIndexOf('\n') + 1).split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .sum();
    }

    /** Returns the average CPU time of a request, without that of the change before it. */
    private double cpuMillisPerRequest(BenchSubject subject, Step change, String path) throws IOException {
        Step read = connection -> get(connection, path);
        double seconds = 0;
        int requests = 0;
        for (int round = 0; round < 2; round++) { // the first round warms the node up
            seconds = 0;
            for (requests = 0; requests < plan.scaleCount(REQUESTS_MAX) && seconds < CPU_SECONDS_MAX; requests++) {
                run(subject, change);
                double before = cpuSeconds(subject);
                run(subject, read);
                seconds += cpuSeconds(subject) - before;
            }
        }
        return seconds * 1e3 / requests;
    }

    static double cpuSeconds(BenchSubject subject) throws IOException {
        return ProcessStats.cpuSeconds(subject.pids().get(0));
    }

    static void run(BenchSubject subject, Step step) throws IOException {
        try (RawHttp connection = subject.connect(0)) {
            step.run(connection);
        }
    }

    static void get(RawHttp connection, String path) throws IOException {
        send(connection, RawHttp.buildGet(path, "Accept-Encoding: gzip"));
    }

    static void send(RawHttp connection, byte[] request) throws IOException {
        int status = connection.send(request).status();
        if (status != 200) {
            throw new IOException("the node returned " + status);
        }
    }
}
