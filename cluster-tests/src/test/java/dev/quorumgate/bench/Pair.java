package dev.quorumgate.bench;

import java.io.IOException;
import java.util.List;

/** Two servers that are measured in alternating rounds, so that background load on the machine affects both. */
record Pair(Plan plan, Table table, Subject ours, Subject reference) {
    static final double ROUND_SECONDS = 1.5;

    /**
     * Multiplies the planned number of rounds. The speed of a shared machine varies within seconds, so many short
     * rounds are needed.
     */
    static final int ROUNDS_FACTOR = 3;

    /** The wait before an idle measurement. After a load, a node is still JIT-compiling and writing its store. */
    private static final double SETTLE_SECONDS = 10;

    private static final double IDLE_SECONDS = 15;

    List<Subject> both() {
        return List.of(ours, reference);
    }

    void add(String row, Subject subject, double value) {
        table.add(row, table.columns().get(both().indexOf(subject)), value);
    }

    /** Measures the push rate and the CPU time per push of both servers. */
    void pushes(String condition) throws IOException, InterruptedException {
        for (int round = 0; round < ROUNDS_FACTOR * plan.rounds(); round++) {
            for (Subject subject : both()) {
                PushLoad.Result result = plan.saturate(subject, ROUND_SECONDS);
                add("pushes/s, " + condition, subject, result.perSecond());
                add("CPU for a push, " + condition + ", µs", subject, result.cpuMicros());
            }
        }
    }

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
