package dev.quorumgate.http.json;

import java.time.Instant;
import java.time.ZoneId;
import java.util.SortedMap;

/** The answer to {@code GET /api/v1/status}. */
public final class StatusV1 {
    private StatusV1() {}

    /**
     * Returns the status of a node.
     *
     * @param build build information with the keys of the Pushgateway, such as {@code version}
     * @param flags current values by names without dashes
     * @param zone time zone for the time of the start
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
