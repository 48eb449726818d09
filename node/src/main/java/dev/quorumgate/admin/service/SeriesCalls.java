package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.DeleteSeriesReply;
import dev.quorumgate.proto.admin.DeleteSeriesRequest;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.util.OptionalLong;

/** Handles the RPC that deletes selected series from a group. */
final class SeriesCalls {
    private final StateReader reader;
    private final DeletionService deletions;
    private final NameRules nameRules;

    SeriesCalls(StateReader reader, DeletionService deletions, NameRules nameRules) {
        this.reader = reader;
        this.deletions = deletions;
        this.nameRules = nameRules;
    }

    DeleteSeriesReply delete(DeleteSeriesRequest request, CallDeadline deadline) throws Exception {
        GroupingKey key = GroupKeys.fromProto(request.getLabelsList(), nameRules);
        SeriesQuery query = SeriesQuery.of(key, request.getSelector(), request.getExact());
        StateView view = deadline.await(reader.readLinearizable());
        OptionalLong expectedCount =
                request.hasExpectedCount() ? OptionalLong.of(request.getExpectedCount()) : OptionalLong.empty();
        try {
            return request.getDryRun()
                    ? toPreviewReply(deletions.previewSeriesDeletion(
                            OperatorIdentity.currentClient(), view, query, expectedCount))
                    : toDeletionReply(deadline.await(
                            deletions.deleteSeries(OperatorIdentity.currentClient(), view, query, expectedCount)));
        } catch (RequestException e) {
            throw e.reason() == RefusalReason.NOT_FOUND
                    ? GroupCalls.groupNotFoundError(view, key)
                    : e; // adds a hint about CLI options
        }
    }

    private static DeleteSeriesReply toDeletionReply(Outcome.SeriesChanged deleted) {
        return DeleteSeriesReply.newBuilder()
                .setSeries(deleted.series())
                .setDeletion(deleted.series() > deleted.lost() ? deleted.deletionId() : 0)
                .setNotRestorable(deleted.lost())
                .build();
    }

    private DeleteSeriesReply toPreviewReply(SeriesQuery.Result matches) {
        DeleteSeriesReply.Builder reply = DeleteSeriesReply.newBuilder()
                .setSeries(matches.count())
                .setNotRestorable(deletions.estimateUnrestorableSeries(matches));
        for (SeriesQuery.Metric metric : matches.metrics()) {
            reply.addMetricsBuilder()
                    .setName(metric.name())
                    .setMatching(metric.matchCount())
                    .setSeries(metric.seriesCount());
        }
        for (SeriesQuery.Series series : matches.series()) {
            DeleteSeriesReply.Series.Builder entry = reply.addMatchingBuilder().setName(series.name());
            series.labels()
                    .forEach(label ->
                            entry.addLabelsBuilder().setName(label.name()).setValue(label.value()));
        }
        return reply.build();
    }
}
