package dev.quorumgate.http.json;

import dev.quorumgate.gateway.delete.TrashRestore;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.state.command.Outcome;
import java.time.ZoneOffset;
import tools.jackson.core.JsonGenerator;

/** Builds the {@code /api/v2} JSON responses for listing the trash and restoring from it. */
public final class TrashV2 {
    private static final int LISTED_GROUPS_MAX = 10;

    private TrashV2() {}

    public static JsonDocument buildDeletionList(TrashQuery.Result matches) {
        Timestamps timestamps = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("deletions").writeStartArray();
            matches.deletions().stream()
                    .limit(TrashQuery.LISTED_MAX)
                    .forEach(deletion -> writeGroupDeletion(json, deletion, timestamps));
            json.writeEndArray();
            json.writeNumberProperty("group_count", matches.groupKeys().size());
            json.writeName("series_deletions").writeStartArray();
            matches.seriesDeletions().stream()
                    .limit(TrashQuery.LISTED_MAX)
                    .forEach(deletion -> writeSeriesDeletion(json, deletion, timestamps));
            json.writeEndArray();
            json.writeNumberProperty("series_count", matches.seriesCount());
            writeWarning(json, matches.spikeCheck().formatWarning());
            json.writeEndObject();
        });
    }

    public static JsonDocument buildRestoreResult(TrashRestore restore) {
        Outcome.Restored result = restore.groups();
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeNumberProperty("restored", result.groups());
            json.writeNumberProperty("pushed_again", restore.groupsSuperseded());
            json.writeNumberProperty("skipped", result.skipped());
            json.writeStringProperty("reason", result.reason().text());
            json.writeNumberProperty("series_restored", restore.series());
            json.writeNumberProperty("series_pushed_again", restore.seriesSuperseded());
            json.writeNumberProperty("series_skipped", restore.seriesSkipped());
            json.writeStringProperty("series_reason", restore.seriesSkipReason().text());
            writeWarning(json, restore.warning());
            json.writeEndObject();
        });
    }

    private static void writeSeriesDeletion(
            JsonGenerator json, TrashQuery.SeriesDeletion deletion, Timestamps timestamps) {
        json.writeStartObject();
        json.writeNumberProperty("id", deletion.id());
        json.writeStringProperty("time", timestamps.format(deletion.timeNanos()));
        json.writeNumberProperty("series_count", deletion.series());
        MetricJson.writeLabels(json, deletion.group().labels());
        json.writeName("metrics").writeStartArray();
        deletion.metrics().forEach(json::writeString);
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void writeGroupDeletion(JsonGenerator json, TrashQuery.Deletion deletion, Timestamps timestamps) {
        json.writeStartObject();
        json.writeNumberProperty("id", deletion.id());
        json.writeStringProperty("time", timestamps.format(deletion.timeNanos()));
        json.writeNumberProperty("group_count", deletion.groups().size());
        json.writeName("groups").writeStartArray();
        deletion.groups().stream().limit(LISTED_GROUPS_MAX).forEach(key -> {
            json.writeStartObject();
            MetricJson.writeLabels(json, key.labels());
            json.writeEndObject();
        });
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void writeWarning(JsonGenerator json, String warning) {
        if (!warning.isEmpty()) {
            json.writeStringProperty("warning", warning);
        }
    }
}
