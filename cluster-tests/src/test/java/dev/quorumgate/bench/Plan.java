package dev.quorumgate.bench;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * The duration and size of the benchmarks.
 *
 * @param rounds the number of measurements whose median is reported; the servers alternate within each round
 * @param scale the factor applied to all durations and group counts
 */
record Plan(int rounds, double scale) {
    static final Plan FULL = new Plan(3, 1);

    /** A short smoke test of the benchmarks. Its results are not representative. */
    static final Plan QUICK = new Plan(1, 0.1);

    static final int CLIENTS = 64;

    double seconds(double full) {
        return full * scale;
    }

    void pause(double fullSeconds) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep((long) (seconds(fullSeconds) * 1e3));
    }

    int groups(int full) {
        return (int) (full * scale);
    }

    /** Pushes to 1,000 groups at the maximum rate: each client sends its next push as soon as it gets a response. */
    PushLoad.Result saturate(Subject subject, double fullSeconds) throws IOException, InterruptedException {
        return new PushLoad(subject, groups(1_000)).run(CLIENTS, seconds(fullSeconds));
    }
}
