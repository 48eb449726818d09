package dev.quorumgate.bench;

import java.io.IOException;
import java.util.List;

/** Two subjects that are measured in turn, so that other work on the machine affects both. */
record Pair(Plan plan, Table table, Subject ours, Subject reference) {
    static final double ROUND_SECONDS = 1.5;

    /** The speed of a shared machine varies within seconds, so there are many short rounds. */
    static final int ROUNDS_FACTOR = 3;

    /** After a load, a node still compiles, and writes its store. */
    private static final double SETTLE_SECONDS = 10;

    private static final double IDLE_SECONDS = 15;

    List<Subject> both() {
        return List.of(ours, reference);
    }

    void add(String row, Subject subject, double value) {
        table.add(row, table.columns().get(both().indexOf(subject)), value);
    }

    /** Measures the rate and the processor time of pushes. */
    void pushes(String condition) throws IOException, InterruptedException {
        for (int round = 0; round < ROUNDS_FACTOR * plan.rounds(); round++) {
            for (Subject subject : both()) {
                PushLoad.Result result = plan.saturate(subject, ROUND_SECONDS);
                add("pushes/s, " + condition, subject, result.perSecond());
                add("CPU for a push, " + condition + ", µs", subject, result.cpuMicros());
            }
        }
    }

    /** Measures the processor time without requests. */
    void idle() throws IOException, InterruptedException {
        plan.pause(SETTLE_SECONDS);
        double seconds = plan.seconds(IDLE_SECONDS);
        double[] before = {ours.cpuSeconds(), reference.cpuSeconds()};
        plan.pause(IDLE_SECONDS);
        for (int i = 0; i < before.length; i++) {
            Subject subject = both().get(i);
            add(
                    "idle, % of a core for each process",
                    subject,
                    100
                            * (subject.cpuSeconds() - before[i])
                            / seconds
                            / subject.pids().size());
        }
    }
}
