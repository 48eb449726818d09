package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.io.NumberOutput;

/** Converts OTLP attributes to Prometheus labels, strings and hashes. */
final class OtlpAttributes {
    private OtlpAttributes() {}

    /**
     * Converts attributes to labels, sorted by name. If several keys map to the same label name, their values are
     * joined with semicolons.
     */
    static List<Label> toLabels(List<KeyValue> attributes, UnaryOperator<String> toLabelName) {
        if (attributes.isEmpty()) {
            return List.of();
        }
        Map<String, String> values = attributes.stream()
                .sorted(Comparator.comparing(KeyValue::getKey))
                .collect(Collectors.groupingBy(
                        attribute -> toLabelName.apply(attribute.getKey()),
                        TreeMap::new,
                        Collectors.mapping(attribute -> formatValue(attribute.getValue()), Collectors.joining(";"))));
        List<Label> labels = new ArrayList<>(values.size());
        values.forEach((name, value) -> labels.add(new Label(name, value)));
        return labels;
    }

    /** Returns an order-independent hash of the attributes. */
    static long hash(List<KeyValue> attributes) {
        long hash = 0;
        for (KeyValue attribute : attributes) {
            hash += Hash64.of(attribute.toByteArray());
        }
        return hash;
    }

    /**
     * Returns a 16-bit key hash followed by a 16-bit value hash, as stored in {@link ExportingProcess#attributeHashes}.
     */
    static int shortHash(KeyValue attribute) {
        return shortHash(attribute.getKey(), formatValue(attribute.getValue()));
    }

    static int shortHash(String key, String value) {
        return (int) ((Hash64.of(key) << Short.SIZE) | (Hash64.of(value) & 0xFFFF));
    }

    static String formatValue(AnyValue value) {
        return switch (value.getValueCase()) {
            case STRING_VALUE -> value.getStringValue();
            case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
            case INT_VALUE -> Long.toString(value.getIntValue());
            case DOUBLE_VALUE -> formatDouble(value.getDoubleValue());
            case BYTES_VALUE ->
                Base64.getEncoder().encodeToString(value.getBytesValue().toByteArray());
            case ARRAY_VALUE, KVLIST_VALUE -> toJson(value);
            default -> "";
        };
    }

    /**
     * Formats a double with the same digits as Go's JSON encoder. {@link Double#toString} varies between Java versions,
     * which would split a series in two.
     */
    private static String formatDouble(double value) {
        String shortest = NumberOutput.toString(value, true);
        if (!Double.isFinite(value)) {
            return shortest;
        }
        BigDecimal digits = new BigDecimal(shortest).stripTrailingZeros();
        return Math.abs(value) < 1e21 && Math.abs(value) >= 1e-6
                ? digits.toPlainString()
                : digits.toString().replace('E', 'e');
    }

    private static String toJson(AnyValue value) {
        StringWriter writer = new StringWriter();
        try (JsonGenerator json = OtlpJson.FACTORY.createGenerator(ObjectWriteContext.empty(), writer)) {
            writeJson(value, json);
        }
        return writer.toString();
    }

    private static void writeJson(AnyValue value, JsonGenerator json) {
        switch (value.getValueCase()) {
            case ARRAY_VALUE -> {
                json.writeStartArray();
                value.getArrayValue().getValuesList().forEach(each -> writeJson(each, json));
                json.writeEndArray();
            }
            case KVLIST_VALUE -> {
                json.writeStartObject();
                value.getKvlistValue().getValuesList().stream()
                        .sorted(Comparator.comparing(KeyValue::getKey))
                        .forEach(each -> writeJson(each.getValue(), json.writeName(each.getKey())));
                json.writeEndObject();
            }
            case STRING_VALUE, BYTES_VALUE -> json.writeString(formatValue(value));
            case BOOL_VALUE, INT_VALUE, DOUBLE_VALUE -> json.writeRawValue(formatValue(value));
            default -> json.writeNull();
        }
    }
}
