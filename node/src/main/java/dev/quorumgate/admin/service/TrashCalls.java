package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.Errors;
import dev.quorumgate.admin.service.base.Operators;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.query.Search;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.query.TrashRestore;
import dev.quorumgate.proto.admin.ListDeletionsReply;
import dev.quorumgate.proto.admin.RestoreGroupsReply;
import dev.quorumgate.proto.admin.RestoreGroupsRequest;
import dev.quorumgate.proto.admin.TrashFilter;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.select.InvalidParameterException;
import java.time.Instant;
import java.util.OptionalLong;

/** Lists and restores deleted groups and series. */
final class TrashCalls {

    private final GroupAccess groups;

    TrashCalls(GroupAccess groups) {
        this.groups = groups;
    }

    ListDeletionsReply list(TrashFilter filter, CallDeadline deadline) throws Exception {
        TrashQuery.Found found = find(query(filter), deadline);
        ListDeletionsReply.Builder reply =
                ListDeletionsReply.newBuilder().setGroups(found.groups().size()).setSeries(found.series());
        found.deletions().stream()
                .limit(TrashQuery.LISTED_MAX)
                .forEach(deletion -> reply.addDeletionsBuilder()
                        .setId(deletion.id())
                        .setTimeNanos(deletion.timeNanos())
                        .setGroups(deletion.groups().size())
                        .addAllFirstGroup(GroupKeys.messages(deletion.groups().get(0))));
        found.seriesDeletions().stream()
                .limit(TrashQuery.LISTED_MAX)
                .forEach(deletion -> reply.addSeriesDeletionsBuilder()
                        .setId(deletion.id())
                        .setTimeNanos(deletion.timeNanos())
                        .setSeries(deletion.series())
                        .addAllGroup(GroupKeys.messages(deletion.group()))
                        .addAllMetrics(deletion.metrics()));
        return reply.build();
    }

    RestoreGroupsReply restore(RestoreGroupsRequest request, CallDeadline deadline) throws Exception {
        TrashQuery query = query(request.getFilter());
        if (query.selectsAll() && !request.getAll()) {
            throw Errors.invalid(
                    "select groups with --deletion, --match, --since or --all; --dry-run lists the deletions");
        }
        TrashQuery.Found found = find(query, deadline);
        Actor operator = Operators.current();
        TrashRestore restore = deadline.await(TrashRestore.run(
                found, groups.pushes().settings().rules(), command -> groups.append(operator, command)));
        Outcome.Restored result = restore.groups();
        return RestoreGroupsReply.newBuilder()
                .setRestored(result.groups())
                .setPushedAgain(found.pushedAgain())
                .setSkipped(result.skipped())
                .setReason(result.reason())
                .setSeriesRestored(restore.series())
                .setSeriesPushedAgain(restore.seriesPushedAgain())
                .setSeriesSkipped(restore.seriesSkipped())
                .setSeriesReason(restore.seriesReason())
                .build();
    }

    private TrashQuery.Found find(TrashQuery query, CallDeadline deadline) throws Exception {
        return query.find(deadline.await(groups.reader().linearizable()), Instant.now());
    }

    private static TrashQuery query(TrashFilter filter) throws InvalidParameterException {
        return new TrashQuery(
                Search.of(filter.getSearch()),
                filter.hasDeletion() ? OptionalLong.of(filter.getDeletion()) : OptionalLong.empty(),
                filter.hasMaxAgeSeconds() ? OptionalLong.of(filter.getMaxAgeSeconds()) : OptionalLong.empty());
    }
}
