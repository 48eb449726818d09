package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares 20 rules with the largest document, on a node with the heap and the profile of a 512 MiB container. Both
 * nodes store the same jobs.
 */
record RulesBench(BenchPlan plan) {
    private static final int TEAMS = 100;
    private static final int JOBS = 9_900;
    private static final int USERS = 1_900;
    private static final int SCRAPES = 10;
    private static final List<String> COLUMNS = List.of("10,000 rules", "20 rules");

    Table run() throws IOException, InterruptedException {
        Table table = new Table(COLUMNS.get(1), COLUMNS.toArray(String[]::new));
        for (String column : COLUMNS) {
            try (ConcurrentClusters nodes = new ConcurrentClusters()) {
                TestRun run = nodes.newRun();
                Path directory = run.directory("rules");
                boolean isLarge = column.equals(COLUMNS.get(0));
                for (int team = 0; team < (isLarge ? TEAMS : 1); team++) {
                    Files.writeString(
                            directory.resolve("team" + team + ".yml"), isLarge ? teamFile(team) : smallFile());
                }
                QuorumgateSubject subject = QuorumgateSubject.start(
                        run,
                        1,
                        NodeSetup.BURST.withVariable("QUORUMGATE_JAVA_OPTS=-Xmx205m"),
                        /* usesTls= */ false,
                        "--rules.file=" + directory);
                measure(subject, directory.resolve("team0.yml"), (name, value) -> table.add(name, column, value));
            }
        }
        return table;
    }

    private static String teamFile(int team) {
        StringBuilder text = new StringBuilder("rules:\n");
        for (int job = team; job < JOBS; job += TEAMS) {
            text.append(jobRule(nameOf(job), job));
        }
        String match = "'{job=~\"team" + team + "-.*\"}'";
        text.append("  - {match: %s, labels: {team: team%d}, expire_after: 30d, max_groups: 1000}\n"
                        .formatted(match, team))
                .append("access:\n  - {user: '*', match: %s, may: %s}\n"
                        .formatted(team == 0 ? "'{}'" : match, team == 0 ? "[push, scrape]" : "push"));
        for (int user = team; user < USERS; user += TEAMS) {
            text.append("  - {user: user%d, match: '{job=~\"%s.*\"}', may: push}\n".formatted(user, nameOf(user)));
        }
        return text.toString();
    }

    private static String smallFile() {
        return IntStream.range(0, 19)
                .mapToObj(job -> jobRule(nameOf(job), job))
                .collect(Collectors.joining("", "rules:\n", """
                  - {match: '{job=~"team.*"}', schedule: '0 3 * * *', grace: 2h, expire_after: 30d, max_groups: 100000}
                access: [{user: '*', may: [push, scrape]}]
                """));
    }

    private static String jobRule(String name, int job) {
        return """
                  - match: '{job="%s"}'
                    schedule: '%d %d * * *'
                    timezone: Europe/Berlin
                    grace: 2h
                    labels: {severity: warning}
                """.formatted(name, job % 60, job % 24);
    }

    private static String nameOf(int job) {
        return "team" + job % TEAMS + "-task-" + job;
    }

    private void measure(QuorumgateSubject subject, Path file, ObjDoubleConsumer<String> results)
            throws IOException, InterruptedException {
        results.accept("CPU for a scrape before the first runs, ms", 1e3 * cpuPerRead(subject, "/metrics"));
        for (int round = 0; round <= plan.rounds(); round++) {
            double before = ReadsBench.cpuSeconds(subject);
            ReadsBench.run(subject, connection -> {
                for (int job = 0; job < JOBS; job++) {
                    push(connection, job);
                }
            });
            if (round > 0) { // the first round creates the groups
                results.accept("CPU for a push, µs", (ReadsBench.cpuSeconds(subject) - before) * 1e6 / JOBS);
            }
        }
        results.accept("CPU for a scrape, ms", 1e3 * cpuPerRead(subject, "/metrics"));
        results.accept("CPU for the Rules page, ms", 1e3 * cpuPerRead(subject, "/rules"));
        for (int round = 0; round < plan.rounds(); round++) {
            measureChange(subject, file, "added-" + round, results);
        }
        results.accept(
                "peak resident MiB", ProcessStats.peakResidentMib(subject.pids().get(0)));
    }

    /** Renames a rule's job, and pushes until the new job is listed. */
    private static void measureChange(
            QuorumgateSubject subject, Path file, String job, ObjDoubleConsumer<String> results) throws IOException {
        Files.writeString(file, Files.readString(file).replaceFirst("job=\"[^\"]+", "job=\"" + job));
        long start = System.nanoTime();
        ReadsBench.run(subject, connection -> {
            long slowest = 0;
            while (connection.send(RawHttp.buildGet("/job?name=" + job)).status() != 200) {
                for (int i = 1; i <= TEAMS; i++) {
                    long before = System.nanoTime();
                    push(connection, i);
                    slowest = Math.max(slowest, System.nanoTime() - before);
                }
                if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
                    throw new IOException("the changed rules did not apply");
                }
            }
            results.accept("until a change applies, s", (System.nanoTime() - start) / 1e9);
            results.accept("maximum push latency meanwhile, ms", slowest / 1e6);
        });
    }

    private static double cpuPerRead(QuorumgateSubject subject, String path) throws IOException {
        double before = 0;
        for (int i = -SCRAPES; i < SCRAPES; i++) { // the first half warms the node up
            before = i == 0 ? ReadsBench.cpuSeconds(subject) : before;
            ReadsBench.run(subject, connection -> ReadsBench.get(connection, path));
        }
        return (ReadsBench.cpuSeconds(subject) - before) / SCRAPES;
    }

    private static void push(RawHttp connection, int job) throws IOException {
        ReadsBench.send(
                connection,
                RawHttp.buildRequest(
                        "PUT", "/metrics/job/" + nameOf(job), "rows 5\n".getBytes(StandardCharsets.UTF_8)));
    }
}
