package dev.quorumgate.gateway.jobs;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;

/** Evaluates jobs without a node. All tests share one cache, so that they also notice an outdated entry. */
public final class TestJobs {
    public static final JobEvaluators EVALUATORS =
            new JobEvaluators(new JobCache(16 << 20), HeapBudgets.ofThisProcess());

    private TestJobs() {}

    public static JobEvaluator evaluator(StateView view, Permissions permissions, Instant now) {
        return EVALUATORS.forQuery(view, permissions, now);
    }

    /** Returns the problems that a scrape would show. */
    public static JobProblems problems(StateView view, Instant now) {
        return JobProblems.of(EVALUATORS.forScrape(view, Permissions.ALL, now));
    }
}
