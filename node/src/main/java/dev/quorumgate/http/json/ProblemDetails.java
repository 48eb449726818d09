package dev.quorumgate.http.json;

import java.util.Map;
import java.util.SortedMap;

/** Builds error responses in the {@code application/problem+json} format of RFC 9457. */
public final class ProblemDetails {
    public static final String CONTENT_TYPE = "application/problem+json";

    private ProblemDetails() {}

    /**
     * Returns the problem details document for an HTTP error.
     *
     * @param title the reason phrase of the status code
     * @param detail a description of the problem and its remedy
     * @param extensions the extension members, whose values are strings, integers or maps of strings
     */
    public static JsonDocument of(int status, String title, String detail, SortedMap<String, Object> extensions) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeStringProperty("type", "about:blank");
            json.writeStringProperty("title", title);
            json.writeNumberProperty("status", status);
            json.writeStringProperty("detail", detail);
            extensions.forEach((name, value) -> {
                json.writeName(name);
                if (value instanceof Number number) {
                    json.writeNumber(number.longValue());
                } else if (value instanceof Map<?, ?> map) {
                    json.writeStartObject();
                    map.forEach((key, entryValue) -> json.writeStringProperty(key.toString(), entryValue.toString()));
                    json.writeEndObject();
                } else {
                    json.writeString(value.toString());
                }
            });
            json.writeEndObject();
        });
    }
}
