package dev.quorumgate.state.exports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.StoreLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: without any rule, the totals of a job equal what its processes have counted.
 *
 * <p>Method: a {@link FleetSimulation} exports to a replica whose memory for senders is full. Meanwhile, a client sends
 * PUTs to the same group, and an operator deletes the group and later undoes the deletions, in any order.
 */
class ExactTotalsTest {
    private static final GroupingKey KEY = GroupingKey.ofJob("etl");
    private static final int RESERVED_BYTES = 16_000;
    private static final int BORROWED_BYTES = 40_000;
    private static final int CHANGING_TICKS = 100;

    /** Longer than the time after which an ended process leaves an up-down counter. */
    private static final int STEADY_TICKS = 35;

    private final ExportingJob etl = new ExportingJob(RESERVED_BYTES);
    private final List<Long> deletions = new ArrayList<>();

    static IntStream seeds() {
        return IntStream.range(0, Seeds.count(3, 40));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void totalsAreExact(int seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        FleetSimulation fleet = new FleetSimulation(etl, random);
        etl.node.lendToSenders(BORROWED_BYTES);

        for (int tick = 0; tick < STEADY_TICKS; tick++) {
            fleet.advance(true);
        }
        // Only the increase of a host counter has a meaning across hosts.
        double hostOffset = etl.metricValue("system_cpu_time_total") - (double) fleet.hostSum();

        for (int phase = 0; phase < 2; phase++) {
            for (int tick = 0; tick < CHANGING_TICKS; tick++) {
                fleet.advance(true);
                interfere(random);
                assertThat(etl.metricValue("rows_total")).isLessThanOrEqualTo((double) fleet.rows);
            }
            while (!deletions.isEmpty()) {
                undoRandomDeletion(random);
            }
            for (int tick = 0; tick < STEADY_TICKS; tick++) {
                fleet.advance(false);
            }
            fleet.settle();

            assertThat(etl.metricValue("rows_total")).isEqualTo((double) fleet.rows);
            assertThat(etl.metricValue("busy")).isEqualTo((double) fleet.busy());
            assertThat(etl.metricValue("system_cpu_time_total")).isEqualTo(hostOffset + (double) fleet.hostSum());
            assertThat(etl.metricValue("heat")).isEqualTo(fleet.latestGauge);
        }
        assertThat(fleet.resets).isPositive();
        assertThat(etl.node.latestView().history().senders().tombstones().bytes())
                .isPositive();
    }

    private void interfere(Random random) {
        switch (random.nextInt(20)) {
            case 0 -> etl.node.replica.restart();
            case 1 ->
                assertThat(etl.node.replica.run(TestRules.put(KEY, "pushed 1\n")))
                        .isInstanceOf(Outcome.Accepted.class);
            case 2 -> {
                if (etl.metricValue("rows_total") > 0) {
                    etl.node.replica.run(new Command.Delete(KEY));
                    deletions.add(Objects.requireNonNull(etl.node
                                    .latestView()
                                    .history()
                                    .trash()
                                    .byKey()
                                    .get(KEY))
                            .deletion());
                }
            }
            case 3 -> {
                if (!deletions.isEmpty() && random.nextBoolean()) {
                    undoRandomDeletion(random);
                }
            }
            default -> {}
        }
    }

    private void undoRandomDeletion(Random random) {
        long deletion = deletions.remove(random.nextInt(deletions.size()));
        assertThat(etl.node.replica.run(
                        new Command.Restore(List.of(KEY), List.of(deletion), true, StoreLimits.UNLIMITED)))
                .isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));
    }
}
