package dev.quorumgate.http.json;

import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.state.command.Outcome;

/** Builds the {@code /api/v2} JSON responses for series deletions. */
public final class SeriesV2 {
    private SeriesV2() {}

    /** Builds the dry-run response that lists the series that a deletion would remove. */
    public static JsonDocument buildDeletionPreview(SeriesQuery.Result matches) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("dry_run", true);
            json.writeNumberProperty("matching", matches.count());
            json.writeName("metrics").writeStartArray();
            for (SeriesQuery.Metric metric : matches.metrics()) {
                json.writeStartObject();
                json.writeStringProperty("name", metric.name());
                json.writeNumberProperty("matching", metric.matchCount());
                json.writeNumberProperty("series_count", metric.seriesCount());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeName("series").writeStartArray();
            for (SeriesQuery.Series series : matches.series()) {
                json.writeStartObject();
                json.writeStringProperty("name", series.name());
                MetricJson.writeLabels(json, series.labels());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    public static JsonDocument buildDeletionResult(Outcome.SeriesChanged result) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeNumberProperty("deleted", result.series());
            if (result.series() > result.lost()) {
                json.writeNumberProperty("deletion", result.deletionId());
            }
            if (result.lost() > 0) {
                json.writeNumberProperty("not_restorable", result.lost());
            }
            json.writeEndObject();
        });
    }
}
