package dev.quorumgate.bench;

import java.io.IOException;
import java.util.List;

/** Two servers that are measured in alternating rounds, so that background load on the machine affects both. */
record PairedComparison(BenchPlan plan, Table table, BenchSubject candidate, BenchSubject reference) {
    static final double ROUND_SECONDS = 1.5;

    /**
     * Multiplies the planned number of rounds. The speed of a shared machine varies within seconds, so many short
     * rounds are needed.
     */
    static final int ROUNDS_FACTOR = 3;

    /** The wait before an idle measurement. After a load, a node is still JIT-compiling and writing its store. */
    private static final double SETTLE_SECONDS = 10;

    private static final double IDLE_SECONDS = 15;

    List<BenchSubject> subjects() {
        return List.of(candidate, reference);
    }

    void addResult(String row, BenchSubject subject, double value) {
        table.add(row, table.columns().get(subjects().indexOf(subject)), value);
    }

    /** Measures the push rate and the CPU time per push of both servers. */
    void measurePushes(String condition) throws IOException, InterruptedException {
        for (int round = 0; round < ROUNDS_FACTOR * plan.rounds(); round++) {
            for (BenchSubject subject : subjects()) {
                PushLoad.Result result = plan.saturate(subject, ROUND_SECONDS);
                addResult("pushes/s, " + condition, subject, result.perSecond());
                addResult("CPU for a push, " + condition + ", µs", subject, result.cpuMicros());
            }
        }
    }

    void measureIdleCpu() throws IOException, InterruptedException {
        plan.pause(SETTLE_SECONDS);
        double seconds = plan.scaleSeconds(IDLE_SECONDS);
        double[] before = {candidate.cpuSeconds(), reference.cpuSeconds()};
        plan.pause(IDLE_SECONDS);
        for (int i = 0; i < before.length; i++) {
            BenchSubject subject = subjects().get(i);
            addResult(
                    "idle, % of a core for each process",
                    subject,
                    100
                            * (subject.cpuSeconds() - before[i])
                            / seconds
                            / subject.pids().size());
        }
    }
}
