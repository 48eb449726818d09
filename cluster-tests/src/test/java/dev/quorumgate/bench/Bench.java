package dev.quorumgate.bench;

import java.util.List;

/** The program behind {@code scripts/bench}. It prints tables in Markdown. */
public final class Bench {
    private Bench() {}

    /** Arguments: {@code --quick} and {@code --growth}, both optional. */
    public static void main(String[] arguments) throws Exception {
        Plan plan = List.of(arguments).contains("--quick") ? Plan.QUICK : Plan.FULL;
        double stolenBefore = ProcessFigures.stolenSeconds();
        if (List.of(arguments).contains("--growth")) {
            System.out.println(GrowthBench.run(plan));
        } else {
            System.out.println(new ClusterBench(plan).run());
            System.out.println(new NodeBench(plan).run());
        }
        System.out.printf(
                "Steal time during this run: %.0f s. More than a few seconds distort the figures.%n",
                ProcessFigures.stolenSeconds() - stolenBefore);
    }
}
