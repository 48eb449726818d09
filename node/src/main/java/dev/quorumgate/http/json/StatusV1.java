package dev.quorumgate.http.json;

import java.time.Instant;
import java.time.ZoneId;
import java.util.SortedMap;

/** Builds the response to {@code GET /api/v1/status}. */
public final class StatusV1 {
    private StatusV1() {}

    /**
     * Returns the status document of a node.
     *
     * @param build the build information, with the Pushgateway's keys, such as {@code version}
     * @param flags the current flag values, keyed by flag name without leading dashes
     * @param zone the time zone in which the start time is formatted
     */
    public static JsonDocument of(
            SortedMap<String, String> build, SortedMap<String, String> flags, Instant startedAt, ZoneId zone) {
        return EnvelopeV1.of(json -> {
            json.writeStartObject();
            json.writeName("build_information").writeStartObject();
            build.forEach(json::writeStringProperty);
            json.writeEndObject();
            json.writeName("flags").writeStartObject();
            flags.forEach(json::writeStringProperty);
            json.writeEndObject();
            json.writeStringProperty("start_time", new Timestamps(zone).format(startedAt));
            json.writeEndObject();
        });
    }
}
