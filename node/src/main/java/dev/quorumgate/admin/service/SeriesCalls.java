package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.Operators;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.DeleteSeriesReply;
import dev.quorumgate.proto.admin.DeleteSeriesRequest;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Groups;
import java.util.Optional;

/** Deletes series of one group. */
final class SeriesCalls {
    private final GroupAccess groups;

    SeriesCalls(GroupAccess groups) {
        this.groups = groups;
    }

    DeleteSeriesReply delete(DeleteSeriesRequest request, CallDeadline deadline) throws Exception {
        GroupingKey key = GroupKeys.of(request.getLabelsList(), groups.names());
        SeriesQuery query = SeriesQuery.of(key, request.getSelector(), request.getExact());
        Groups view = deadline.await(groups.reader().linearizable());
        SeriesQuery.Found found = query.find(view).orElseThrow(() -> GroupCalls.noGroup(view, key));
        if (request.hasExpectedCount() && request.getExpectedCount() != found.count()) {
            throw new RefusedException(
                    found.count() + " series match, which is not the expected count; nothing was deleted",
                    Optional.empty(),
                    "look at them again with --dry-run",
                    false);
        }
        if (request.getDryRun() || found.count() == 0) {
            return matching(found);
        }
        Outcome.SeriesChanged deleted =
                SeriesQuery.deletedBy(deadline.await(groups.append(Operators.current(), found.deletion())));
        return DeleteSeriesReply.newBuilder()
                .setSeries(deleted.series())
                .setDeletion(deleted.series() > deleted.lost() ? deleted.deletion() : 0)
                .setNotRestorable(deleted.lost())
                .build();
    }

    private DeleteSeriesReply matching(SeriesQuery.Found found) {
        DeleteSeriesReply.Builder reply = DeleteSeriesReply.newBuilder().setSeries(found.count());
        long excess = found.bytes() - groups.trashBytesMax().getAsLong();
        if (excess > 0) {
            reply.setNotRestorable((long) Math.ceil((double) found.count() * excess / found.bytes()));
        }
        for (SeriesQuery.Metric metric : found.metrics()) {
            reply.addMetricsBuilder()
                    .setName(metric.name())
                    .setMatching(metric.matching())
                    .setSeries(metric.seriesCount());
        }
        for (SeriesQuery.Series series : found.series()) {
            DeleteSeriesReply.Series.Builder named = reply.addMatchingBuilder().setName(series.name());
            series.labels()
                    .forEach(label ->
                            named.addLabelsBuilder().setName(label.name()).setValue(label.value()));
        }
        return reply.build();
    }
}
