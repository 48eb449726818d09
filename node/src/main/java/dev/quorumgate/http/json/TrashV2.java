package dev.quorumgate.http.json;

import dev.quorumgate.gateway.delete.TrashRestore;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.state.command.Outcome;
import java.time.ZoneOffset;
import tools.jackson.core.JsonGenerator;

/** Builds the {@code /api/v2} JSON responses for listing the trash and restoring from it. */
public final class TrashV2 {
    private static final int NAMED_MAX = 10;

    private TrashV2() {}

    public static JsonDocument list(TrashQuery.Found found) {
        Timestamps times = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("deletions").writeStartArray();
            found.deletions().stream().limit(TrashQuery.LISTED_MAX).forEach(deletion -> write(json, deletion, times));
            json.writeEndArray();
            json.writeNumberProperty("group_count", found.groups().size());
            json.writeName("series_deletions").writeStartArray();
            found.seriesDeletions().stream()
                    .limit(TrashQuery.LISTED_MAX)
                    .forEach(deletion -> write(json, deletion, times));
            json.writeEndArray();
            json.writeNumberProperty("series_count", found.series());
            writeWarning(json, found.jumps().warning());
            json.writeEndObject();
        });
    }

    public static JsonDocument restored(TrashRestore restore) {
        Outcome.Restored result = restore.groups();
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeNumberProperty("restored", result.groups());
            json.writeNumberProperty("pushed_again", restore.pushedAgain());
            json.writeNumberProperty("skipped", result.skipped());
            json.writeStringProperty("reason", result.reason());
            json.writeNumberProperty("series_restored", restore.series());
            json.writeNumberProperty("series_pushed_again", restore.seriesPushedAgain());
            json.writeNumberProperty("series_skipped", restore.seriesSkipped());
            json.writeStringProperty("series_reason", restore.seriesReason());
            writeWarning(json, restore.warning());
            json.writeEndObject();
        });
    }

    private static void write(JsonGenerator json, TrashQuery.SeriesDeletion deletion, Timestamps times) {
        json.writeStartObject();
        json.writeNumberProperty("id", deletion.id());
        json.writeStringProperty("time", times.format(deletion.timeNanos()));
        json.writeNumberProperty("series_count", deletion.series());
        MetricJson.writeLabels(json, deletion.group().labels());
        json.writeName("metrics").writeStartArray();
        deletion.metrics().forEach(json::writeString);
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, TrashQuery.Deletion deletion, Timestamps times) {
        json.writeStartObject();
        json.writeNumberProperty("id", deletion.id());
        json.writeStringProperty("time", times.format(deletion.timeNanos()));
        json.writeNumberProperty("group_count", deletion.groups().size());
        json.writeName("groups").writeStartArray();
        deletion.groups().stream().limit(NAMED_MAX).forEach(key -> {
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
