package dev.quorumgate.admin.cli.group;

import com.google.protobuf.ByteString;
import dev.quorumgate.admin.cli.base.JsonTreeReader;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** An untyped object from the JSON API, as a tree of maps, lists and scalars. */
record ApiObject(Map<String, @Nullable Object> fields) {
    private static final JsonFactory FACTORY = new JsonFactory();

    /** Parses a JSON object. Empty input yields an object without fields. */
    static ApiObject parse(ByteString text) {
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text.newInput())) {
            JsonTreeReader reader = ApiObject::readScalar;
            return of(json.nextToken() == null ? null : reader.readTree(json));
        }
    }

    String stringField(String name) {
        return Objects.toString(fields.get(name), "");
    }

    Optional<Duration> durationField(String name) {
        return fields.get(name) instanceof Number seconds
                ? Optional.of(Duration.ofMillis(Math.round(seconds.doubleValue() * 1000)))
                : Optional.empty();
    }

    Optional<ApiObject> objectField(String name) {
        return Optional.ofNullable(fields.get(name)).map(ApiObject::of);
    }

    List<ApiObject> objectListField(String name) {
        return fields.get(name) instanceof List<?> list
                ? list.stream().map(ApiObject::of).toList()
                : List.of();
    }

    private static ApiObject of(@Nullable Object tree) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        if (tree instanceof Map<?, ?> map) {
            map.forEach((name, value) -> fields.put(String.valueOf(name), value));
        }
        return new ApiObject(fields);
    }

    private static @Nullable Object readScalar(JsonParser json) {
        return switch (json.currentToken()) {
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            case VALUE_NULL -> null;
            default -> json.getString();
        };
    }
}
