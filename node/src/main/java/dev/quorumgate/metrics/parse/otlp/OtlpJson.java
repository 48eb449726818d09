package dev.quorumgate.metrics.parse.otlp;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.MalformedPushException;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads and writes the OTLP JSON encoding. Protobuf's JSON parser is unsuitable, because it decodes hexadecimal trace
 * IDs as base64 and first builds a tree of the whole body. Instances are single-use.
 */
final class OtlpJson {
    /** The maximum nesting depth, the same as for binary protobuf. */
    private static final int DEPTH_MAX = 100;

    private static final int NUMBER_LENGTH_MAX = 100;

    static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
            .build();

    private static final Pattern DOUBLE = Pattern.compile("NaN|-?Infinity|-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

    private final JsonParser json;

    private OtlpJson(JsonParser json) {
        this.json = json;
    }

    static ExportMetricsServiceRequest read(InputStream body) throws MalformedPushException {
        ExportMetricsServiceRequest.Builder request = ExportMetricsServiceRequest.newBuilder();
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            OtlpJson reader = new OtlpJson(json);
            json.nextToken();
            reader.message(request);
            if (json.nextToken() != null) {
                throw reader.expected("one object in the body; send each in a request of its own");
            }
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw new MalformedPushException("the body is not valid JSON" + line + ": "
                    + shown(e.getOriginalMessage().replaceFirst("(?s)(: enable `| \\(not recognized as one).*", "")));
        }
        return request.build();
    }

    /** Reads the current JSON object as a message. Skips unknown fields, as OTLP requires. */
    private Message message(Message.Builder message) throws MalformedPushException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw expected("an object");
        }
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            FieldDescriptor field = fieldOf(message, name);
            if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
                json.skipChildren();
            } else if (!field.isRepeated()) {
                message.setField(field, value(message, field));
            } else if (json.currentToken() == JsonToken.START_ARRAY) {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    message.addRepeatedField(field, value(message, field));
                }
            } else {
                throw expected("an array");
            }
        }
        return message.build();
    }

    private static @Nullable FieldDescriptor fieldOf(Message.Builder message, String name) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getJsonName().equals(name) || field.getName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private Object value(Message.Builder owner, FieldDescriptor field) throws MalformedPushException {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> message(owner.newBuilderForField(field));
            case STRING -> string();
            case BYTES -> bytes(field.getName().endsWith("_id"));
            case BOOL -> bool();
            case ENUM -> constant(field);
            case DOUBLE -> decimal();
            case FLOAT -> (float) decimal();
            case INT32, SINT32, SFIXED32 -> (int) integer(Integer.SIZE, true);
            case UINT32, FIXED32 -> (int) integer(Integer.SIZE, false);
            case INT64, SINT64, SFIXED64 -> integer(Long.SIZE, true);
            case UINT64, FIXED64 -> integer(Long.SIZE, false);
        };
    }

    /**
     * Reads a string and replaces unpaired surrogates. JavaScript produces them when it truncates a string, which must
     * not fail the whole export.
     */
    private String string() throws MalformedPushException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw expected("a string");
        }
        return wellFormed(json.getString());
    }

    private static String wellFormed(String text) {
        return Utf16.isWellFormed(text)
                ? text
                : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    private ByteString bytes(boolean isId) throws MalformedPushException {
        String text = string();
        try {
            return ByteString.copyFrom(
                    isId
                            ? HexFormat.of().parseHex(text)
                            : Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException e) {
            throw expected(isId ? "hexadecimal digits" : "base64");
        }
    }

    private boolean bool() throws MalformedPushException {
        if (!json.currentToken().isBoolean()) {
            throw expected("true or false");
        }
        return json.getBooleanValue();
    }

    private EnumValueDescriptor constant(FieldDescriptor field) throws MalformedPushException {
        EnumValueDescriptor named = field.getEnumType().findValueByName(number());
        return named != null
                ? named
                : field.getEnumType().findValueByNumberCreatingIfUnknown((int) integer(Integer.SIZE, true));
    }

    private double decimal() throws MalformedPushException {
        String text = number();
        if (!DOUBLE.matcher(text).matches()) {
            throw expected("a number");
        }
        return Double.parseDouble(text);
    }

    /** Reads an integer from its digits, because a double cannot hold a nanosecond timestamp exactly. */
    private long integer(int bits, boolean isSigned) throws MalformedPushException {
        try {
            BigDecimal number = new BigDecimal(number());
            if (Math.abs((long) number.scale()) <= NUMBER_LENGTH_MAX) {
                BigInteger whole = number.toBigIntegerExact();
                if (isSigned ? whole.bitLength() < bits : whole.signum() >= 0 && whole.bitLength() <= bits) {
                    return whole.longValue();
                }
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw expected("a whole number");
        }
        throw expected("a whole number of " + bits + " bits" + (isSigned ? "" : " without a sign"));
    }

    /** Returns the text of a numeric value, which may be written as a JSON number or string. */
    private String number() throws MalformedPushException {
        boolean isText = json.currentToken().isNumeric() || json.currentToken() == JsonToken.VALUE_STRING;
        if (!isText || json.getStringLength() > NUMBER_LENGTH_MAX) {
            throw expected("a number");
        }
        return json.getString();
    }

    private MalformedPushException expected(String what) {
        String place = json.streamReadContext().pathAsPointer().toString();
        return new MalformedPushException((place.isEmpty() ? "the body" : shown(place)) + ": expected " + what);
    }

    private static String shown(String text) {
        return wellFormed(Utf16.cut(text, 300));
    }

    /** Encodes a response as JSON. Supports only message, string and integer fields. */
    static byte[] write(Message response) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            write(response, out);
        }
        return bytes.toByteArray();
    }

    private static void write(Object value, JsonGenerator out) {
        if (value instanceof Message message) {
            out.writeStartObject();
            message.getAllFields().forEach((field, each) -> write(each, out.writeName(field.getJsonName())));
            out.writeEndObject();
        } else if (value instanceof Integer number) {
            out.writeNumber(number);
        } else {
            out.writeString(value.toString());
        }
    }
}
