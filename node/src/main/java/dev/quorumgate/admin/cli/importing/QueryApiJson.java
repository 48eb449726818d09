package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.JsonTreeReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses Pushgateway query API responses, {@code {"status":"success","data":…}}, into trees of maps, lists and strings.
 * A {@code data} array is streamed element by element, so it is never fully in memory.
 */
final class QueryApiJson {
    private static final int STRING_CHARS_MAX = 64 << 20;
    private static final int NESTING_MAX = 20;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(STRING_CHARS_MAX)
                    .maxNameLength(STRING_CHARS_MAX)
                    .maxNestingDepth(NESTING_MAX)
                    .build())
            .build();

    private QueryApiJson() {}

    /** Receives each element of a response's {@code data} field. */
    interface ElementConsumer {
        void accept(Object element) throws SourceException;
    }

    /**
     * Passes each element of the response's {@code data} array to the consumer. A {@code data} object counts as a
     * single element.
     */
    static void readData(InputStream in, ElementConsumer consumer) throws IOException, SourceException {
        Reader reader = new InputStreamReader(in, StandardCharsets.UTF_8);
        boolean hasData = false;
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), reader)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new SourceException("its query API does not return a JSON object");
            }
            while (json.nextToken() != JsonToken.END_OBJECT) {
                boolean isData = "data".equals(json.currentName());
                JsonToken token = json.nextToken();
                if (isData && token == JsonToken.START_ARRAY) {
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        consumer.accept(readTree(json));
                    }
                } else if (isData && token == JsonToken.START_OBJECT) {
                    consumer.accept(readTree(json));
                } else {
                    json.skipChildren();
                }
                hasData |= isData;
            }
        } catch (JacksonIOException e) {
            throw new IOException(String.valueOf(e.getOriginalMessage()), e);
        } catch (JacksonException e) {
            throw new SourceException("the response of its query API is not JSON: " + e.getOriginalMessage());
        }
        if (!hasData) {
            throw new SourceException("the response of its query API has no \"data\"");
        }
    }

    /** Reads the JSON value at the parser's current position. Numbers become strings. */
    private static Object readTree(JsonParser json) {
        JsonTreeReader reader = JsonParser::getString;
        return Objects.requireNonNull(reader.readTree(json));
    }

    /** Returns the JSON object stored under {@code key}, or throws if the value is missing or has another type. */
    static Map<?, ?> requireObject(Map<?, ?> parent, String key) throws SourceException {
        if (parent.get(key) instanceof Map<?, ?> map) {
            return map;
        }
        throw new SourceException("the response of its query API lacks the object \"" + key + "\"");
    }

    static String requireString(Map<?, ?> parent, String key) throws SourceException {
        return castToString(parent.get(key), key);
    }

    static String castToString(@Nullable Object value, String field) throws SourceException {
        if (value instanceof String text) {
            return text;
        }
        throw new SourceException("the response of its query API lacks the string \"" + field + "\"");
    }
}
