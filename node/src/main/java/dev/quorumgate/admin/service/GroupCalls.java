package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.ChunkedOutputStream;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.delete.GroupDeletion;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.query.GroupPage;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.GroupSize;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.rules.GroupRules;
import dev.quorumgate.gateway.scrape.GroupTextWriter;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.DeleteGroupsReply;
import dev.quorumgate.proto.admin.DeleteGroupsRequest;
import dev.quorumgate.proto.admin.GetGroupRequest;
import dev.quorumgate.proto.admin.GroupPart;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.ListGroupsRequest;
import dev.quorumgate.proto.admin.WipeReply;
import dev.quorumgate.proto.admin.WipeRequest;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Handles the RPCs that read and delete groups. As with the HTTP API, any node can serve them. */
final class GroupCalls {

    private static final int DEFAULT_LIMIT = 100;
    private static final int PREVIEW_GROUPS_MAX = 20;

    /** The maximum number of groups sorted at a time while streaming a group list. */
    private static final int PAGE_SIZE_MAX = 5000;

    private final ClusterAdmin admin;
    private final StateReader reader;
    private final JobEvaluators evaluators;
    private final DeletionService deletions;
    private final NameRules nameRules;

    GroupCalls(
            ClusterAdmin admin,
            StateReader reader,
            JobEvaluators evaluators,
            DeletionService deletions,
            NameRules nameRules) {
        this.admin = admin;
        this.reader = reader;
        this.evaluators = evaluators;
        this.deletions = deletions;
        this.nameRules = nameRules;
    }

    void list(ListGroupsRequest request, CallDeadline deadline, FlowControlledStream<GroupSummary> out)
            throws Exception {
        long limit = request.getLimit() == 0 ? DEFAULT_LIMIT : Integer.toUnsignedLong(request.getLimit());
        int remaining = (int) Math.min(limit, Integer.MAX_VALUE);
        GroupQuery query = GroupQuery.of(
                parseSelector(request.getSelector()), request.getSort(), Math.min(remaining, PAGE_SIZE_MAX));
        List<Group> matching = query.findGroups(readLinearizable(deadline));
        for (remaining = Math.min(remaining, matching.size()); remaining > 0; remaining -= query.limit()) {
            GroupPage page = GroupPage.of(matching, query);
            for (Group group : page.groups().subList(0, Math.min(remaining, query.limit()))) {
                out.send(toSummary(group));
            }
            query = query.withCursor(page.nextCursor());
        }
    }

    void streamGroup(GetGroupRequest request, CallDeadline deadline, FlowControlledStream<GroupPart> out)
            throws Exception {
        StateView view = readLinearizable(deadline);
        Group group = requireGroup(request, view);
        out.send(GroupPart.newBuilder()
                .setSummary(toDetailedSummary(view, group))
                .build());
        ChunkedOutputStream<GroupPart> chunks = new ChunkedOutputStream<>(
                out, bytes -> GroupPart.newBuilder().setExposition(bytes).build());
        GroupTextWriter.write(group, chunks);
        chunks.flush();
    }

    private Group requireGroup(GetGroupRequest request, StateView view) {
        GroupingKey key = GroupKeys.fromProto(request.getLabelsList(), nameRules);
        Group group = view.byKey().get(key);
        if (group == null) {
            throw groupNotFoundError(view, key);
        }
        return group;
    }

    static StatusRuntimeException groupNotFoundError(StateView view, GroupingKey key) {
        return GrpcErrors.notFound("there is no group " + key
                + (view.hasJob(key.job())
                        ? "; the job has other groups: 'group list' shows their labels, and -g NAME=VALUE selects one"
                        : ""));
    }

    DeleteGroupsReply delete(DeleteGroupsRequest request, CallDeadline deadline) throws Exception {
        if (request.getSelector().isEmpty()) {
            throw GrpcErrors.invalidArgument(
                    "a selector is needed, such as {job=\"x\"}; to delete all groups, use 'quorumgate wipe'");
        }
        GroupDeletion deletion = new GroupDeletion(
                new SearchQuery(parseSelector(request.getSelector()), List.of()),
                request.hasExpectedCount() && !request.getDryRun()
                        ? OptionalLong.of(request.getExpectedCount())
                        : OptionalLong.empty(),
                /* allowsAnyJob= */ true);
        DeleteGroupsReply.Builder reply = DeleteGroupsReply.newBuilder();
        DeletionTargets targets = previewDeletion(readLinearizable(deadline), deletion, request.getDryRun(), reply);
        if (request.getDryRun()) {
            return reply.setGroups(targets.keys().size()).build();
        }
        Outcome.Accepted deleted = deadline.await(
                deletions.deleteGroups(OperatorIdentity.currentClient(), readLinearizable(deadline), deletion));
        // The deletion has succeeded even if its ID cannot be read.
        StateView updatedView = reader.readLinearizable()
                .exceptionally(failure -> StateView.EMPTY)
                .completeOnTimeout(StateView.EMPTY, 2, TimeUnit.SECONDS)
                .join();
        DeletionService.findDeletionId(targets.keys(), updatedView, targets.sequence())
                .ifPresent(reply::setDeletion);
        return reply.setGroups(deleted.deletedGroups())
                .setNotRestorable(Hint.NotRestorable.countIn(deleted))
                .build();
    }

    /**
     * The keys of the groups selected for deletion. Holds no state view, which would keep the deleted groups in memory
     * when the heap is full.
     */
    private record DeletionTargets(List<GroupingKey> keys, long sequence) {}

    private DeletionTargets previewDeletion(
            StateView view, GroupDeletion deletion, boolean listsMatches, DeleteGroupsReply.Builder reply) {
        List<Group> matching = deletions
                .previewGroupDeletion(OperatorIdentity.currentClient(), view, deletion)
                .groups();
        matching.stream()
                .limit(listsMatches ? PREVIEW_GROUPS_MAX : 0)
                .forEach(group -> reply.addMatching(toSummary(group)));
        reply.setDisplaced(DeletionService.countTrashEvictions(matching, view));
        return new DeletionTargets(
                matching.stream().map(Group::key).toList(), view.position().sequence());
    }

    WipeReply wipe(WipeRequest request, CallDeadline deadline) throws Exception {
        StateView view = readLinearizable(deadline);
        WipeReply.Builder reply =
                WipeReply.newBuilder().setGroups(view.byKey().size()).setSeries(view.pushedSeriesCount());
        if (request.getDryRun()) {
            return reply.build();
        }
        if (!request.getClusterId().equals(admin.clusterId())) {
            throw new UnsafeOperationException(
                    request.getClusterId().isEmpty()
                            ? "deleting all groups requires the cluster id"
                            : "'" + request.getClusterId() + "' is not the id of this cluster",
                    Optional.empty(),
                    "use --cluster-id=ID; 'quorumgate status' shows the id",
                    false);
        }
        Outcome.Accepted deleted = deadline.await(deletions.wipe(OperatorIdentity.currentClient()));
        return reply.setGroups(deleted.deletedGroups())
                .setNotRestorable(Hint.NotRestorable.countIn(deleted))
                .build();
    }

    private StateView readLinearizable(CallDeadline deadline) throws Exception {
        return deadline.await(reader.readLinearizable());
    }

    private static GroupSelector parseSelector(String text) throws InvalidParameterException {
        return SelectorParser.parseGroupSelector(text.isEmpty() ? List.of() : List.of(text));
    }

    private GroupSummary toDetailedSummary(StateView view, Group group) {
        GroupRules rules = GroupRules.of(view, group, Permissions.ALL);
        return toSummary(group).toBuilder()
                .addAllRules(rules.appliedRules().stream().map(Object::toString).toList())
                .setExpiryNanos(rules.expiry()
                        .map(time -> TimeUnit.SECONDS.toNanos(time.getEpochSecond()))
                        .orElse(0L))
                .setAggregated(rules.isSum())
                .setFailing(evaluators
                        .forQuery(view, Permissions.ALL, Instant.now())
                        .findFailure(group)
                        .map(FailureCause::reason)
                        .orElse(""))
                .build();
    }

    static GroupSummary toSummary(Group group) {
        return toSummary(group, GroupSize.of(group));
    }

    static GroupSummary toSummary(Group group, GroupSize size) {
        return GroupSummary.newBuilder()
                .addAllLabels(GroupKeys.toProto(group.key()))
                .setPushNanos(group.pushTimeNanos())
                .setFailureNanos(group.failure().timeNanos())
                .setFailureReason(group.failure().reason().text())
                .setFailureSource(group.failure().source())
                .setFamilies(group.families().size())
                .setSeries(size.series())
                .setBytes(size.bytes())
                .setExpired(group.isExpired())
                .build();
    }
}
