package dev.quorumgate.http.json;

/** Wraps the data of an {@code /api/v1} response in the Pushgateway's JSON envelope. */
final class EnvelopeV1 {
    private EnvelopeV1() {}

    static JsonDocument of(JsonDocument.Content data) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeStringProperty("status", "success");
            json.writeName("data");
            data.write(json);
            json.writeEndObject();
        });
    }
}
