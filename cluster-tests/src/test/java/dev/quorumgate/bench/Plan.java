package dev.quorumgate.bench;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * How long the benchmarks measure.
 *
 * @param rounds measurements of each kind, of which the median counts; the subjects take turns in each round
 * @param scale factor for all times and numbers of groups
 */
record Plan(int rounds, double scale) {
    static final Plan FULL = new Plan(3, 1);

    /** Shows that everything works. Its figures mean little. */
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

    /** Pushes to 1,000 groups over all connections, each as fast as it is answered. */
    PushLoad.Result saturate(Subject subject, double fullSeconds) throws IOException, InterruptedException {
        return new PushLoad(subject, groups(1_000)).run(CLIENTS, seconds(fullSeconds));
    }
}
