package dev.quorumgate.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The entry point of {@code scripts/bench}. Runs the selected benchmarks and prints the results as Markdown tables. */
public final class Bench {
    private static final String AGAINST = "--against=";

    private static final List<String> USUAL = List.of(
            "--memory",
            "--burst",
            "--short",
            "--secured",
            "--restart",
            "--cluster",
            "--throughput",
            "--rates",
            "--node");

    private static final List<String> COMPARED = List.of("--burst", "--short", "--secured", "--rates", "--old-runs");

    private Bench() {}

    /** Runs the benchmarks that the arguments select. {@code scripts/bench --help} lists the arguments. */
    public static void main(String[] arguments) throws Exception {
        Plan plan = List.of(arguments).contains("--quick") ? Plan.QUICK : Plan.FULL;
        double stolenBefore = ProcessFigures.stolenSeconds();
        Optional<Path> baseline = Stream.of(arguments)
                .filter(each -> each.startsWith(AGAINST))
                .map(each -> Path.of(each.substring(AGAINST.length())).toAbsolutePath())
                .findFirst();
        List<String> parts = Stream.of(arguments)
                .filter(each -> !each.equals("--quick") && !each.startsWith(AGAINST))
                .toList();
        List<String> usual = baseline.isPresent() ? COMPARED : USUAL;
        for (String part : parts.isEmpty() ? usual : parts) {
            System.out.println(run(part, plan, baseline));
        }
        System.out.printf(
                "Steal time during this run: %.0f s. More than a few seconds distort the figures.%n",
                ProcessFigures.stolenSeconds() - stolenBefore);
    }

    /**
     * Returns the setups for this checkout, followed by the baseline version of each {@code compared} setup if a
     * baseline is given.
     */
    private static List<Setup> columns(List<Setup> own, Optional<Path> baseline, List<Setup> compared) {
        return Stream.concat(own.stream(), compared.stream().flatMap(setup -> baseline.map(setup::of).stream()))
                .toList();
    }

    private static Object run(String part, Plan plan, Optional<Path> baseline) throws Exception {
        List<Setup> usual = List.of(Setup.DEFAULT);
        List<Setup> profiles = List.of(Setup.DEFAULT, Setup.THROUGHPUT);
        return switch (part) {
            case "--memory" -> MemoryBench.run(plan);
            case "--burst" -> new BurstBench(plan, columns(Setup.ALL, baseline, usual)).run();
            case "--short" -> new ShortLoadBench(plan, columns(usual, baseline, usual)).run();
            case "--secured" -> new SecuredBench(plan, columns(usual, baseline, usual)).run();
            case "--restart" -> RestartBench.run(plan);
            case "--cluster" -> new ClusterBench(plan, Setup.DEFAULT).run();
            case "--warm-up" -> new ClusterBench(plan, Setup.DEFAULT).warmUp();
            case "--throughput" -> new ClusterBench(plan, Setup.THROUGHPUT).warmUp();
            case "--rates" -> new NodeBench(plan).rates(columns(profiles, baseline, profiles));
            case "--node" -> new NodeBench(plan).run();
            case "--aggregation" -> AggregationBench.run(plan);
            case "--otlp" -> OtlpBench.run(plan);
            case "--old-runs" -> new OldRunsBench(plan, columns(usual, baseline, usual)).run();
            case "--failover" -> FailoverBench.run(plan);
            case "--growth" -> GrowthBench.run(plan);
            default -> throw new IllegalArgumentException("unknown argument: " + part);
        };
    }
}
