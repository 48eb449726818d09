package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.List;

/**
 * What a page is made from.
 *
 * @param members the reports of the members
 * @param refused the refused pushes in these reports, the latest first
 */
public record PageData(
        StateView groups, ClusterView members, List<RefusedPush> refused, JobEvaluator judge, Instant now) {
    public static PageData of(StateView groups, ClusterView members, Permissions user, Instant now) {
        return new PageData(groups, members, members.refusedPushes(), new JobEvaluator(groups, user, now), now);
    }
}
