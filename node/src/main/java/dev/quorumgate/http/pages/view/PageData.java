package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.FailingGroups;
import dev.quorumgate.state.view.Groups;
import java.time.Instant;
import java.util.List;

/**
 * What a page is made from.
 *
 * @param members the reports of the members
 * @param refused the refused pushes in these reports, the latest first
 */
public record PageData(
        Groups groups, ClusterView members, List<RefusedPush> refused, FailingGroups failing, Instant now) {
    public static PageData of(Groups groups, ClusterView members, Instant now) {
        List<RefusedPush> refused = members.refusedPushes();
        return new PageData(groups, members, refused, new FailingGroups(groups, refused, now), now);
    }
}
