package dev.quorumgate.admin.cli.base;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads JSON into nested maps and lists. An implementation chooses how scalars are represented. */
public interface JsonTreeReader {
    @Nullable
    Object readScalar(JsonParser json);

    /** Reads the value that starts at the parser's current token. */
    default @Nullable Object readTree(JsonParser json) {
        return switch (json.currentToken()) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                while (json.nextValue() != JsonToken.END_OBJECT) {
                    map.put(json.currentName(), readTree(json));
                }
                yield map;
            }
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    list.add(readTree(json));
                }
                yield list;
            }
            default -> readScalar(json);
        };
    }
}
