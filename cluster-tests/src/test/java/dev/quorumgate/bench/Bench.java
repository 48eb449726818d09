package dev.quorumgate.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The program behind {@code scripts/bench}. It prints tables in Markdown. */
public final class Bench {
    private static final String AGAINST = "--against=";

    private Bench() {}

    /** Arguments: {@code --quick}, {@code --memory}, {@code --burst}, {@code --warm-up}, {@code --growth}, {@code --aggregation}, {@code --otlp} and {@code --against=FOLDER}, all optional. */
    public static void main(String[] arguments) throws Exception {
        Plan plan = List.of(arguments).contains("--quick") ? Plan.QUICK : Plan.FULL;
        double stolenBefore = ProcessFigures.stolenSeconds();
        Optional<Path> other = Stream.of(arguments)
                .filter(each -> each.startsWith(AGAINST))
                .map(each -> Path.of(each.substring(AGAINST.length())).toAbsolutePath())
                .findFirst();
        if (other.isPresent()) {
            System.out.println(new NodeBench(plan).against(other.get()));
        } else if (List.of(arguments).contains("--aggregation")) {
            System.out.println(AggregationBench.run(plan));
        } else if (List.of(arguments).contains("--otlp")) {
            System.out.println(OtlpBench.run(plan));
        } else if (List.of(arguments).contains("--growth")) {
            System.out.println(GrowthBench.run(plan));
        } else if (List.of(arguments).contains("--burst")) {
            System.out.println(new BurstBench(plan).run());
        } else if (List.of(arguments).contains("--warm-up")) {
            System.out.println(new ClusterBench(plan).warmUp());
        } else if (List.of(arguments).contains("--memory")) {
            System.out.println(MemoryBench.run(plan));
        } else {
            System.out.println(MemoryBench.run(plan));
            System.out.println(new BurstBench(plan).run());
            System.out.println(new ClusterBench(plan).run());
            System.out.println(new NodeBench(plan).run());
        }
        System.out.printf(
                "Steal time during this run: %.0f s. More than a few seconds distort the figures.%n",
                ProcessFigures.stolenSeconds() - stolenBefore);
    }
}
