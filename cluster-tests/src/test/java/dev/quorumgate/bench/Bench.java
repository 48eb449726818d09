package dev.quorumgate.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The program behind {@code scripts/bench}. It prints tables in Markdown. */
public final class Bench {
    private static final String AGAINST = "--against=";

    private static final List<String> USUAL =
            List.of("--memory", "--burst", "--restart", "--cluster", "--throughput", "--rates", "--node");

    private Bench() {}

    /** {@code scripts/bench --help} lists the arguments. */
    public static void main(String[] arguments) throws Exception {
        Plan plan = List.of(arguments).contains("--quick") ? Plan.QUICK : Plan.FULL;
        double stolenBefore = ProcessFigures.stolenSeconds();
        Optional<Path> other = Stream.of(arguments)
                .filter(each -> each.startsWith(AGAINST))
                .map(each -> Path.of(each.substring(AGAINST.length())).toAbsolutePath())
                .findFirst();
        if (other.isPresent()) {
            System.out.println(new NodeBench(plan).against(other.get()));
        } else {
            List<String> parts =
                    Stream.of(arguments).filter(each -> !each.equals("--quick")).toList();
            for (String part : parts.isEmpty() ? USUAL : parts) {
                System.out.println(run(part, plan));
            }
        }
        System.out.printf(
                "Steal time during this run: %.0f s. More than a few seconds distort the figures.%n",
                ProcessFigures.stolenSeconds() - stolenBefore);
    }

    private static Object run(String part, Plan plan) throws Exception {
        return switch (part) {
            case "--memory" -> MemoryBench.run(plan);
            case "--burst" -> new BurstBench(plan).run();
            case "--restart" -> RestartBench.run(plan);
            case "--cluster" -> new ClusterBench(plan, Setup.DEFAULT).run();
            case "--warm-up" -> new ClusterBench(plan, Setup.DEFAULT).warmUp();
            case "--throughput" -> new ClusterBench(plan, Setup.THROUGHPUT).warmUp();
            case "--rates" -> new NodeBench(plan).rates();
            case "--node" -> new NodeBench(plan).run();
            case "--aggregation" -> AggregationBench.run(plan);
            case "--otlp" -> OtlpBench.run(plan);
            case "--growth" -> GrowthBench.run(plan);
            default -> throw new IllegalArgumentException("unknown argument: " + part);
        };
    }
}
