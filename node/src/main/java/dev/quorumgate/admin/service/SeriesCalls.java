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
    private final NameRules names;

    SeriesCalls(StateReader reader, DeletionService deletions, NameRules names) {
        this.reader = reader;
        this.deletions = deletions;
        this.names = names;
    }

    DeleteSeriesReply delete(DeleteSeriesRequest request, CallDeadline deadline) throws Exception {
        GroupingKey key = GroupKeys.of(request.getLabelsList(), names);
        SeriesQuery query = SeriesQuery.of(key, request.getSelector(), request.getExact());
        StateView view = deadline.await(reader.linearizable());
        OptionalLong expected =
                request.hasExpectedCount() ? OptionalLong.of(request.getExpectedCount()) : OptionalLong.empty();
        try {
            return request.getDryRun()
                    ? matching(deletions.previewSeries(OperatorIdentity.client(), view, query, expected))
                    : deleted(deadline.await(deletions.deleteSeries(OperatorIdentity.client(), view, query, expected)));
        } catch (RequestException e) {
            throw e.reason() == RefusalReason.NOT_FOUND
                    ? GroupCalls.noGroup(view, key)
                    : e; // adds a hint about CLI options
        }
    }

    private static DeleteSeriesReply deleted(Outcome.SeriesChanged deleted) {
        return DeleteSeriesReply.newBuilder()
                .setSeries(deleted.series())
                .setDeletion(deleted.series() > deleted.lost() ? deleted.deletion() : 0)
                .setNotRestorable(deleted.lost())
                .build();
    }

    private DeleteSeriesReply matching(SeriesQuery.Found found) {
        DeleteSeriesReply.Builder reply = DeleteSeriesReply.newBuilder()
                .setSeries(found.count())
                .setNotRestorable(deletions.notRestorable(found));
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
