package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.delete.TrashRestore;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.proto.admin.ListDeletionsReply;
import dev.quorumgate.proto.admin.RestoreGroupsReply;
import dev.quorumgate.proto.admin.RestoreGroupsRequest;
import dev.quorumgate.proto.admin.TrashFilter;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.OptionalLong;

/** Handles the RPCs that list and restore deleted groups and series. */
final class TrashCalls {

    private final StateReader reader;
    private final DeletionService deletions;

    TrashCalls(StateReader reader, DeletionService deletions) {
        this.reader = reader;
        this.deletions = deletions;
    }

    ListDeletionsReply list(TrashFilter filter, CallDeadline deadline) throws Exception {
        TrashQuery query = parseQuery(filter);
        TrashQuery.Result matches = deletions.findInTrash(deadline.await(reader.readLinearizable()), query);
        ListDeletionsReply.Builder reply = ListDeletionsReply.newBuilder()
                .setGroups(matches.groupKeys().size())
                .setSeries(matches.seriesCount())
                .setWarning(matches.spikeCheck().formatWarning());
        matches.deletions().stream()
                .limit(TrashQuery.LISTED_MAX)
                .forEach(deletion -> reply.addDeletionsBuilder()
                        .setId(deletion.id())
                        .setTimeNanos(deletion.timeNanos())
                        .setGroups(deletion.groups().size())
                        .addAllFirstGroup(GroupKeys.toProto(deletion.groups().get(0))));
        matches.seriesDeletions().stream()
                .limit(TrashQuery.LISTED_MAX)
                .forEach(deletion -> reply.addSeriesDeletionsBuilder()
                        .setId(deletion.id())
                        .setTimeNanos(deletion.timeNanos())
                        .setSeries(deletion.series())
                        .addAllGroup(GroupKeys.toProto(deletion.group()))
                        .addAllMetrics(deletion.metrics()));
        return reply.build();
    }

    RestoreGroupsReply restore(RestoreGroupsRequest request, CallDeadline deadline) throws Exception {
        TrashQuery query = parseQuery(request.getFilter());
        if (query.selectsAll() && !request.getAll()) {
            throw GrpcErrors.invalidArgument(
                    "select groups with --deletion, --match, --since or --all; --dry-run lists the deletions");
        }
        TrashRestore restore = deadline.await(
                deletions.restore(OperatorIdentity.currentClient(), deadline.await(reader.readLinearizable()), query));
        Outcome.Restored result = restore.groups();
        return RestoreGroupsReply.newBuilder()
                .setRestored(result.groups())
                .setPushedAgain(restore.groupsSuperseded())
                .setSkipped(result.skipped())
                .setReason(result.reason().text())
                .setSeriesRestored(restore.series())
                .setSeriesPushedAgain(restore.seriesSuperseded())
                .setSeriesSkipped(restore.seriesSkipped())
                .setWarning(restore.warning())
                .setSeriesReason(restore.seriesSkipReason().text())
                .build();
    }

    private static TrashQuery parseQuery(TrashFilter filter) throws InvalidParameterException {
        return new TrashQuery(
                SearchQuery.of(filter.getSearch()),
                filter.hasDeletion() ? OptionalLong.of(filter.getDeletion()) : OptionalLong.empty(),
                filter.hasMaxAgeSeconds() ? OptionalLong.of(filter.getMaxAgeSeconds()) : OptionalLong.empty());
    }
}
