package dev.quorumgate.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** The entry point of {@code scripts/bench}. Runs the selected benchmarks and prints the results as Markdown tables. */
public final class Bench {
    private static final String AGAINST_FLAG = "--against=";

    private static final List<String> DEFAULT_BENCHMARKS = List.of(
            "--memory",
            "--burst",
            "--short",
            "--secured",
            "--restart",
            "--cluster",
            "--neighbors",
            "--rates",
            "--node");

    private static final List<String> BASELINE_BENCHMARKS =
            List.of("--burst", "--short", "--secured", "--warm-up", "--neighbors", "--rates", "--old-runs", "--reads");

    private Bench() {}

    /** Runs the benchmarks that the arguments select. {@code scripts/bench --help} lists the arguments. */
    public static void main(String[] arguments) throws Exception {
        BenchPlan plan = List.of(arguments).contains("--quick") ? BenchPlan.QUICK : BenchPlan.FULL;
        double stealBefore = ProcessStats.stealSeconds();
        Optional<Path> baseline = Stream.of(arguments)
                .filter(each -> each.startsWith(AGAINST_FLAG))
                .map(each -> Path.of(each.substring(AGAINST_FLAG.length())).toAbsolutePath())
                .findFirst();
        List<String> benchmarks = Stream.of(arguments)
                .filter(each -> !each.equals("--quick") && !each.startsWith(AGAINST_FLAG))
                .toList();
        List<String> defaults = baseline.isPresent() ? BASELINE_BENCHMARKS : DEFAULT_BENCHMARKS;
        for (String benchmark : benchmarks.isEmpty() ? defaults : benchmarks) {
            System.out.println(run(benchmark, plan, baseline));
        }
        System.out.printf(
                "Steal time during this run: %.0f s. More than a few seconds distort the figures.%n",
                ProcessStats.stealSeconds() - stealBefore);
    }

    /**
     * Returns the setups for this checkout, followed by the baseline version of each {@code compared} setup if a
     * baseline is given.
     */
    private static List<NodeSetup> withBaseline(
            List<NodeSetup> current, Optional<Path> baseline, List<NodeSetup> compared) {
        return Stream.concat(
                        current.stream(), compared.stream().flatMap(setup -> baseline.map(setup::forBaseline).stream()))
                .toList();
    }

    private static String measureWarmUp(BenchPlan plan, List<NodeSetup> setups) throws Exception {
        StringJoiner tables = new StringJoiner("\n");
        for (NodeSetup setup : setups) {
            tables.add(new ClusterBench(plan, setup).measureWarmUp().toString());
        }
        return tables.toString();
    }

    private static Object run(String benchmark, BenchPlan plan, Optional<Path> baseline) throws Exception {
        List<NodeSetup> defaults = List.of(NodeSetup.DEFAULT);
        List<NodeSetup> profiles = List.of(NodeSetup.DEFAULT, NodeSetup.BURST);
        return switch (benchmark) {
            case "--memory" -> MemoryBench.run(plan);
            case "--burst" ->
                BurstBench.runPlaintext(plan, withBaseline(NodeSetup.ALL, baseline, defaults)) + "\n"
                        + run("--https-burst", plan, baseline);
            case "--https-burst" -> BurstBench.runSecured(plan, withBaseline(profiles, baseline, defaults));
            case "--short" -> new ShortLoadBench(plan, withBaseline(defaults, baseline, defaults)).run();
            case "--secured" -> new SecuredBench(plan, withBaseline(profiles, baseline, profiles)).run();
            case "--restart" -> RestartBench.run(plan);
            case "--cluster" -> new ClusterBench(plan, NodeSetup.DEFAULT).run();
            case "--warm-up" -> measureWarmUp(plan, withBaseline(profiles, baseline, defaults));
            case "--neighbors" -> new NeighborsBench(plan, withBaseline(profiles, baseline, defaults)).run();
            case "--rates" -> new NodeBench(plan).measurePushRates(withBaseline(profiles, baseline, defaults));
            case "--node" -> new NodeBench(plan).run();
            case "--aggregation" -> AggregationBench.run(plan);
            case "--otlp" -> OtlpBench.run(plan);
            case "--old-runs" -> new OldRunsBench(plan, withBaseline(defaults, baseline, defaults)).run();
            case "--rules" -> new RulesBench(plan).run();
            case "--reads" -> new ReadsBench(plan, withBaseline(defaults, baseline, defaults)).run();
            case "--failover" -> FailoverBench.run(plan);
            case "--growth" -> GrowthBench.run(plan);
            default -> throw new IllegalArgumentException("unknown argument: " + benchmark);
        };
    }
}
