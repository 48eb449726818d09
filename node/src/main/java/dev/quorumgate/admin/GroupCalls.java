package dev.quorumgate.admin;

import dev.quorumgate.api.GroupPage;
import dev.quorumgate.api.GroupQuery;
import dev.quorumgate.api.GroupSize;
import dev.quorumgate.api.InvalidParameterException;
import dev.quorumgate.api.SelectorParser;
import dev.quorumgate.cluster.ClusterAdmin;
import dev.quorumgate.cluster.RefusedException;
import dev.quorumgate.exposition.write.ExpositionFormat;
import dev.quorumgate.groups.Command;
import dev.quorumgate.groups.Group;
import dev.quorumgate.groups.GroupFamily;
import dev.quorumgate.groups.GroupSelector;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.Hint;
import dev.quorumgate.groups.Outcome;
import dev.quorumgate.groups.Selection;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.proto.admin.DeleteGroupsReply;
import dev.quorumgate.proto.admin.DeleteGroupsRequest;
import dev.quorumgate.proto.admin.GetGroupReply;
import dev.quorumgate.proto.admin.GetGroupRequest;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.ListGroupsRequest;
import dev.quorumgate.proto.admin.WipeReply;
import dev.quorumgate.proto.admin.WipeRequest;
import dev.quorumgate.rpc.FlowControlledStream;
import dev.quorumgate.scrape.Compression;
import dev.quorumgate.scrape.Scrape;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads and deletes groups. Like over HTTP, every node can do that. */
final class GroupCalls {

    private static final int LIMIT = 100;
    private static final int LIMIT_MAX = 100_000;
    private static final int NAMED_MAX = 20;

    private final ClusterAdmin admin;
    private final GroupAccess groups;

    GroupCalls(ClusterAdmin admin, GroupAccess groups) {
        this.admin = admin;
        this.groups = groups;
    }

    void list(ListGroupsRequest request, CallDeadline deadline, FlowControlledStream<GroupSummary> out)
            throws Exception {
        int limit = request.getLimit() == 0 ? LIMIT : Math.min(request.getLimit(), LIMIT_MAX);
        GroupQuery query = GroupQuery.of(selector(request.getSelector()), request.getSort(), Math.max(1, limit));
        Groups view = view(deadline);
        for (Group group : GroupPage.of(view, query).groups()) {
            out.send(summary(group));
        }
    }

    GetGroupReply get(GetGroupRequest request, CallDeadline deadline) throws Exception {
        GroupingKey key = GroupKeys.of(request.getLabelsList(), groups.names());
        Groups view = view(deadline);
        Group group = view.byKey().get(key);
        if (group == null) {
            throw Errors.notFound("there is no group " + key
                    + (view.hasJob(key.job())
                            ? "; the job has others: 'group list' shows their labels, and -g NAME=VALUE selects one"
                            : ""));
        }
        return GetGroupReply.newBuilder()
                .setSummary(summary(group))
                .setExposition(text(group))
                .build();
    }

    DeleteGroupsReply delete(DeleteGroupsRequest request, CallDeadline deadline) throws Exception {
        if (request.getSelector().isEmpty()) {
            throw Errors.invalid("a selector is needed, such as {job=\"x\"}; to delete everything there is wipe");
        }
        GroupSelector selector = selector(request.getSelector());
        Groups view = view(deadline);
        List<Group> matching = Selection.forCommand(selector).from(view.byKey());
        DeleteGroupsReply.Builder reply = DeleteGroupsReply.newBuilder().setGroups(matching.size());
        if (request.getDryRun()) {
            matching.stream().limit(NAMED_MAX).forEach(group -> reply.addMatching(summary(group)));
            return reply.build();
        }
        OptionalLong expected =
                request.hasExpectedCount() ? OptionalLong.of(request.getExpectedCount()) : OptionalLong.empty();
        Outcome outcome = expected.orElse(matching.size()) == matching.size()
                ? deadline.await(
                        groups.append(Operators.current(), Command.DeleteMatching.seenIn(view, selector, expected)))
                : new Outcome.UnexpectedCount(matching.size());
        if (outcome instanceof Outcome.UnexpectedCount unexpected) {
            throw new RefusedException(
                    unexpected.matching() + " groups match, which is not the expected count; nothing was deleted",
                    Optional.empty(),
                    "look at them again with --dry-run",
                    false);
        }
        if (outcome instanceof Outcome.Rejected rejected) {
            throw Errors.invalid(rejected.reason());
        }
        long deleted = outcome instanceof Outcome.Accepted accepted ? accepted.deletedGroups() : 0;
        return reply.setGroups(deleted)
                .setNotRestorable(Hint.NotRestorable.in(outcome))
                .build();
    }

    WipeReply wipe(WipeRequest request, CallDeadline deadline) throws Exception {
        Groups view = view(deadline);
        WipeReply.Builder reply =
                WipeReply.newBuilder().setGroups(view.byKey().size()).setSeries(view.pushedSeriesCount());
        if (request.getDryRun()) {
            return reply.build();
        }
        if (!request.getClusterId().equals(admin.clusterId())) {
            throw new RefusedException(
                    request.getClusterId().isEmpty()
                            ? "deleting all groups needs the id of the cluster"
                            : "'" + request.getClusterId() + "' is not the id of this cluster",
                    Optional.empty(),
                    "use --cluster-id=ID; 'quorumgate status' shows the id",
                    false);
        }
        Outcome outcome = deadline.await(groups.append(Operators.current(), new Command.Wipe()));
        long deleted = outcome instanceof Outcome.Accepted accepted ? accepted.deletedGroups() : 0;
        return reply.setGroups(deleted)
                .setNotRestorable(Hint.NotRestorable.in(outcome))
                .build();
    }

    private Groups view(CallDeadline deadline) throws Exception {
        return deadline.await(groups.reader().linearizable());
    }

    private static GroupSelector selector(String text) throws InvalidParameterException {
        return SelectorParser.selector(text.isEmpty() ? List.of() : List.of(text));
    }

    static GroupSummary summary(Group group) {
        return summary(group, GroupSize.of(group));
    }

    static GroupSummary summary(Group group, GroupSize size) {
        return GroupSummary.newBuilder()
                .addAllLabels(GroupKeys.messages(group.key()))
                .setPushNanos(group.pushTimeNanos())
                .setFailureNanos(group.failure().timeNanos())
                .setFailureReason(group.failure().reason())
                .setFailureSource(group.failure().source())
                .setFamilies(group.families().size())
                .setSeries(size.series())
                .setBytes(size.bytes())
                .setExpired(group.isExpired())
                .build();
    }

    private static String text(Group group) throws IOException {
        List<MetricFamily> families =
                group.families().all().stream().map(GroupFamily::family).toList();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Scrape(
                        Groups.EMPTY,
                        families,
                        ExpositionFormat.negotiate("text/plain; version=0.0.4; escaping=allow-utf-8"))
                .write(Compression.IDENTITY, text);
        return text.toString(StandardCharsets.UTF_8);
    }
}
