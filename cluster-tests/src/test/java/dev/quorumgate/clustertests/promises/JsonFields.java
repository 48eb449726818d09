package dev.quorumgate.clustertests.promises;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.TreeSet;

/** The shape of a JSON text: each path, such as {@code .jobs[].name}, and also with its type if it has a value. */
final class JsonFields {
    private JsonFields() {}

    /** None for a text that is no object or array. */
    static Set<String> of(String text) {
        Set<String> fields = new TreeSet<>();
        if (text.startsWith("{") || text.startsWith("[")) {
            collect("", JsonParser.parseString(text), fields);
        }
        return fields;
    }

    private static void collect(String path, JsonElement element, Set<String> fields) {
        fields.add(path);
        if (element.isJsonObject()) {
            element.getAsJsonObject().asMap().forEach((name, value) -> collect(path + "." + name, value, fields));
        } else if (element.isJsonArray()) {
            element.getAsJsonArray().forEach(value -> collect(path + "[]", value, fields));
        } else if (element instanceof JsonPrimitive value) {
            fields.add(path + " as " + (value.isNumber() ? "number" : value.isBoolean() ? "boolean" : "string"));
        }
    }
}
