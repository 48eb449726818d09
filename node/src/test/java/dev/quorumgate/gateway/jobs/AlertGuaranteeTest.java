package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a scheduled job that stops succeeding alerts within the documented time, a healthy or paused job never does,
 * and no history shows more successes than occurred.
 */
@Tag("slow")
class AlertGuaranteeTest {
    private static final int SEEDS = Integer.getInteger("jobs.seeds", 400);

    @Test
    void everyBrokenJobAlertsInTimeAndNoHealthyJobDoes() {
        Map<Integer, String> violations = new TreeMap<>();
        Set<ScheduledJob.Truth> seen = EnumSet.noneOf(ScheduledJob.Truth.class);
        for (int i = 0; i < SEEDS; i++) {
            int seed = i;
            ScheduledJob job = new ScheduledJob(seed);
            job.simulate((evaluator, truth) -> {
                seen.add(truth);
                List<JobAlert> alerts = JobProblems.of(evaluator).alerts();
                if (truth == ScheduledJob.Truth.ALERTS && alerts.isEmpty()) {
                    violations.putIfAbsent(seed, "no alert for " + job);
                } else if (truth == ScheduledJob.Truth.QUIET && !alerts.isEmpty()) {
                    violations.putIfAbsent(
                            seed, "the false alert '" + alerts.get(0).reason() + "' for " + job);
                } else if (job.countInventedSuccesses(evaluator) > 0) {
                    violations.putIfAbsent(seed, "an invented success for " + job);
                }
            });
        }

        assertThat(violations.entrySet()).as("%d seeds", violations.size()).isEmpty();
        assertThat(seen).containsExactlyInAnyOrder(ScheduledJob.Truth.values());
    }
}
