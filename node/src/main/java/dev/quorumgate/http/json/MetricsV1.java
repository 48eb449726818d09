package dev.quorumgate.http.json;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/**
 * Builds the response to {@code GET /api/v1/metrics}: all groups with their metrics, sorted by grouping key. As in the
 * Pushgateway, a group's JSON object contains both fixed keys, such as {@code labels}, and family names. A fixed key
 * hides a family of the same name.
 */
public final class MetricsV1 {
    private static final String LABELS = "labels";
    private static final String LAST_PUSH_SUCCESSFUL = "last_push_successful";
    private static final List<String> FIXED_KEYS =
            List.of(LABELS, LAST_PUSH_SUCCESSFUL, PushTimeGauges.PUSH_TIME.name(), PushTimeGauges.FAILURE_TIME.name());

    private final JsonGenerator json;
    private final Timestamps timestamps;

    private MetricsV1(JsonGenerator json, ZoneId zone) {
        this.json = json;
        this.timestamps = new Timestamps(zone);
    }

    /** Returns a document with all groups of the state view, and with times in {@code zone}. */
    public static JsonDocument of(StateView view, ZoneId zone) {
        return EnvelopeV1.of(json -> new MetricsV1(json, zone).writeGroups(view));
    }

    private void writeGroups(StateView view) {
        json.writeStartArray();
        view.byKey().forEachEntry((key, group) -> writeGroup(group));
        json.writeEndArray();
    }

    private void writeGroup(Group group) {
        List<String> keys = Stream.concat(
                        group.familyNames().stream().filter(name -> !FIXED_KEYS.contains(name)), FIXED_KEYS.stream())
                .sorted(CodePointOrder.INSTANCE)
                .toList();
        json.writeStartObject();
        for (String key : keys) {
            switch (key) {
                case LABELS -> MetricJson.writeLabels(json, group.key().labels());
                case LAST_PUSH_SUCCESSFUL -> json.writeBooleanProperty(key, group.isLastPushSuccessful());
                default ->
                    Optional.ofNullable(group.family(key))
                            .ifPresent(groupFamily ->
                                    writeFamily(groupFamily.family(), lastWriteTimeNanos(group, groupFamily)));
            }
        }
        json.writeEndObject();
    }

    /**
     * Returns a family's last write time in Unix nanoseconds. The generated push time and failure time gauges have no
     * stored write time, so theirs is derived from the group.
     */
    private static long lastWriteTimeNanos(Group group, GroupFamily groupFamily) {
        if (!PushTimeGauges.isReservedName(groupFamily.family().name())) {
            return groupFamily.pushedAtNanos();
        }
        long pushNanos = group.pushTimeNanos();
        long failureNanos = group.failure().timeNanos();
        boolean isPushTime = groupFamily.family().name().equals(PushTimeGauges.PUSH_TIME.name());
        // Both gauges exist from the first push on, even if that push failed.
        if (isPushTime) {
            return pushNanos == 0 ? failureNanos : pushNanos;
        }
        return failureNanos == 0 ? pushNanos : failureNanos;
    }

    private void writeFamily(MetricFamily family, long writtenAtNanos) {
        json.writeName(family.name()).writeStartObject();
        json.writeStringProperty("time_stamp", timestamps.format(writtenAtNanos));
        json.writeStringProperty("type", family.type().name());
        family.metadata()
                .help()
                .filter(help -> !help.isEmpty())
                .ifPresent(help -> json.writeStringProperty("help", help));
        json.writeName("metrics");
        MetricJson.writeSeriesArray(json, family);
        json.writeEndObject();
    }
}
