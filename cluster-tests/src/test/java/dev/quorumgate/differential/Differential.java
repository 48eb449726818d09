package dev.quorumgate.differential;

import dev.quorumgate.differential.random.RandomRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Compares Quorumgate with the Pushgateway on random request sequences from consecutive seeds. Used by
 * {@code scripts/differential}.
 */
public final class Differential {
    private static final int FINDINGS_MAX = 30;
    private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(1);

    private final List<KnownDifference> table;

    public Differential(List<KnownDifference> table) {
        this.table = List.copyOf(table);
    }

    public static void main(String[] arguments) throws Exception {
        double minutes = 1;
        long seed = 1;
        for (int i = 0; i < arguments.length; i += 2) {
            switch (arguments[i]) {
                case "--minutes" -> minutes = Double.parseDouble(arguments[i + 1]);
                case "--seed" -> seed = Long.parseLong(arguments[i + 1]);
                default -> throw new IllegalArgumentException("unknown option " + arguments[i]);
            }
        }
        DifferentialReport report =
                new Differential(KnownDifferences.TABLE).runFor(seed, Duration.ofSeconds(Math.round(minutes * 60)));
        System.out.println(report);
        System.exit(report.findings().isEmpty() ? 0 : 1);
    }

    /**
     * Runs the request sequences of consecutive seeds until the duration has elapsed. Always runs at least one
     * sequence.
     */
    DifferentialReport runFor(long firstSeed, Duration duration) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        DifferentialReport report = new DifferentialReport(table);
        try (SequenceRunner runner = new SequenceRunner(table)) {
            long reportedIntervals = 0;
            Duration elapsed = Duration.ZERO;
            for (long seed = firstSeed; seed == firstSeed || elapsed.compareTo(duration) < 0; seed++) {
                runSeed(runner, seed, report);
                elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
                if (elapsed.dividedBy(PROGRESS_INTERVAL) > reportedIntervals) {
                    reportedIntervals = elapsed.dividedBy(PROGRESS_INTERVAL);
                    System.err.printf(
                            "differential: %d requests compared, next seed %d%n", report.requestCount(), seed + 1);
                }
                if (report.findings().size() >= FINDINGS_MAX) {
                    System.err.println("differential: that is enough");
                    break;
                }
            }
            System.err.printf("differential: the Pushgateway had to be restarted %d times%n", runner.restartCount());
        }
        return report;
    }

    /** Runs the request sequences of {@code count} consecutive seeds. */
    public DifferentialReport run(long firstSeed, int count) throws IOException, InterruptedException {
        DifferentialReport report = new DifferentialReport(table);
        try (SequenceRunner runner = new SequenceRunner(table)) {
            for (long seed = firstSeed; seed < firstSeed + count; seed++) {
                runSeed(runner, seed, report);
            }
        }
        return report;
    }

    private static void runSeed(SequenceRunner runner, long seed, DifferentialReport report)
            throws IOException, InterruptedException {
        SequenceRunner.SequenceResult result = runner.run(GatewayMode.forSeed(seed), RandomRequests.generate(seed));
        if (report.recordSequence(result)) {
            report.recordFinding(result, seed, new Shrinker(runner).shrink(result));
            System.err.println(report.findings().get(report.findings().size() - 1));
        }
    }
}
