package dev.quorumgate.bench;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * The duration and size of the benchmarks.
 *
 * @param rounds the number of measurements whose median is reported; the servers alternate within each round
 * @param scale the factor applied to all durations and group counts
 */
record BenchPlan(int rounds, double scale) {
    static final BenchPlan FULL = new BenchPlan(3, 1);

    /** A short smoke test of the benchmarks. Its results are not representative. */
    static final BenchPlan QUICK = new BenchPlan(1, 0.1);

    static final int CLIENTS = 64;

    double scaleSeconds(double unscaled) {
        return unscaled * scale;
    }

    void pause(double unscaledSeconds) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep((long) (scaleSeconds(unscaledSeconds) * 1e3));
    }

    int scaleCount(int unscaled) {
        return (int) (unscaled * scale);
    }

    /** Pushes to 1,000 groups at the maximum rate: each client sends its next push as soon as it gets a response. */
    PushLoad.Result saturate(BenchSubject subject, double unscaledSeconds) throws IOException, InterruptedException {
        return new PushLoad(subject, scaleCount(1_000)).run(CLIENTS, scaleSeconds(unscaledSeconds));
    }
}
