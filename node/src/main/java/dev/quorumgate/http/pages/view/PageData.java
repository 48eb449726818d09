package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.StandingRejections;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.List;

/**
 * The data from which a web UI page is built.
 *
 * @param members the cluster members' status reports
 * @param refusedPushes the refused pushes that the members reported, newest first
 */
public record PageData(
        StateView stateView,
        ClusterView members,
        List<RefusedPush> refusedPushes,
        JobEvaluator evaluator,
        Instant now) {
    public Permissions permissions() {
        return evaluator.redactor().permissions();
    }

    public StandingRejections rejections() {
        return new StandingRejections(refusedPushes, stateView);
    }

    public static PageData of(JobEvaluator evaluator, ClusterView members) {
        return new PageData(evaluator.view(), members, members.refusedPushes(), evaluator, evaluator.now());
    }
}
