package dev.quorumgate.clustertests.promises;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.TreeSet;

/**
 * Extracts the structure of a JSON document as a set of field paths, such as {@code .jobs[].name}. The path of a
 * primitive value is listed a second time with its type.
 */
final class JsonFields {
    private JsonFields() {}

    /** Returns the field paths of a JSON object or array, or an empty set for any other text. */
    static Set<String> of(String text) {
        Set<String> fields = new TreeSet<>();
        if (text.startsWith("{") || text.startsWith("[")) {
            collectPaths("", JsonParser.parseString(text), fields);
        }
        return fields;
    }

    private static void collectPaths(String path, JsonElement element, Set<String> fields) {
        fields.add(path);
        if (element.isJsonObject()) {
            element.getAsJsonObject().asMap().forEach((name, value) -> collectPaths(path + "." + name, value, fields));
        } else if (element.isJsonArray()) {
            element.getAsJsonArray().forEach(value -> collectPaths(path + "[]", value, fields));
        } else if (element instanceof JsonPrimitive value) {
            fields.add(path + " as " + (value.isNumber() ? "number" : value.isBoolean() ? "boolean" : "string"));
        }
    }
}
