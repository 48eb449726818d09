package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.query.GroupSize;
import dev.quorumgate.proto.admin.TopReply;
import dev.quorumgate.proto.admin.TopRequest;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.Comparator;

/**
 * Handles the RPC that lists the largest groups and jobs. Reads this node's local state, without confirmation from a
 * quorum.
 */
final class TopCalls {
    private static final int DEFAULT_LIMIT = 10;
    static final int LIMIT_MAX = 1000;

    private final ClusterAdmin admin;
    private final StateReader reader;
    private final RefusedPushRanking refusals;

    TopCalls(ClusterAdmin admin, StateReader reader, RefusedPushRanking refusals) {
        this.admin = admin;
        this.reader = reader;
        this.refusals = refusals;
    }

    private record SizedGroup(Group group, GroupSize size) {}

    TopReply rankGroupsAndJobs(TopRequest request, CallDeadline deadline) throws ReadUnavailableException {
        StateView view = reader.latestView();
        if (!view.isLoaded()) {
            throw new ReadUnavailableException("this node has not loaded its groups yet");
        }
        int limit = request.getLimit() == 0
                ? DEFAULT_LIMIT
                : (int) Math.min(Integer.toUnsignedLong(request.getLimit()), LIMIT_MAX);
        TopK<SizedGroup> largestGroups = new TopK<>(
                Comparator.comparingLong((SizedGroup each) -> -each.size.series())
                        .thenComparing(each -> each.group.key()),
                limit);
        TopK<TopReply.Job> largestJobs = new TopK<>(
                Comparator.comparingLong((TopReply.Job job) -> -job.getSeries()).thenComparing(TopReply.Job::getJob),
                limit);
        TopReply.Job.Builder job = TopReply.Job.newBuilder();
        view.byKey().forEachEntry((key, group) -> {
            // Keys are sorted by job first.
            if (job.getGroups() > 0 && !job.getJob().equals(key.job())) {
                largestJobs.offer(job.build());
                job.clear();
            }
            GroupSize size = GroupSize.of(group);
            largestGroups.offer(new SizedGroup(group, size));
            job.setJob(key.job())
                    .setGroups(job.getGroups() + 1)
                    .setSeries(job.getSeries() + size.series())
                    .setBytes(job.getBytes() + size.bytes());
        });
        if (job.getGroups() > 0) {
            largestJobs.offer(job.build());
        }
        TopReply.Builder reply =
                TopReply.newBuilder().setAnsweredBy(admin.self().name()).addAllJobsBySeries(largestJobs.toSortedList());
        largestGroups
                .toSortedList()
                .forEach(each -> reply.addGroupsBySeries(GroupCalls.toSummary(each.group, each.size)));
        refusals.addTo(reply, limit, deadline);
        return reply.build();
    }
}
