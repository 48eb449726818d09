package dev.quorumgate.metrics.parse.otlp;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quorumgate.common.text.Reason;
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

    static ExportMetricsServiceRequest parseRequest(InputStream body) throws MalformedPushException {
        ExportMetricsServiceRequest.Builder request = ExportMetricsServiceRequest.newBuilder();
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            OtlpJson reader = new OtlpJson(json);
            json.nextToken();
            reader.readMessage(request);
            if (json.nextToken() != null) {
                throw reader.unexpectedValueError("one object in the body; send each in a request of its own");
            }
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw new MalformedPushException(Reason.of(
                    "the body is not valid JSON%s: %s",
                    Reason.ofPublic(line),
                    truncateForError(
                            e.getOriginalMessage().replaceFirst("(?s)(: enable `| \\(not recognized as one).*", ""))));
        }
        return request.build();
    }

    /** Reads the current JSON object as a message. Skips unknown fields, as OTLP requires. */
    private Message readMessage(Message.Builder message) throws MalformedPushException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw unexpectedValueError("an object");
        }
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            FieldDescriptor field = findField(message, name);
            if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
                json.skipChildren();
            } else if (!field.isRepeated()) {
                message.setField(field, readFieldValue(message, field));
            } else if (json.currentToken() == JsonToken.START_ARRAY) {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    message.addRepeatedField(field, readFieldValue(message, field));
                }
            } else {
                throw unexpectedValueError("an array");
            }
        }
        return message.build();
    }

    private static @Nullable FieldDescriptor findField(Message.Builder message, String name) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getJsonName().equals(name) || field.getName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private Object readFieldValue(Message.Builder parent, FieldDescriptor field) throws MalformedPushException {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> readMessage(parent.newBuilderForField(field));
            case STRING -> readString();
            case BYTES -> readBytes(field.getName().endsWith("_id"));
            case BOOL -> readBoolean();
            case ENUM -> readEnum(field);
            case DOUBLE -> readDouble();
            case FLOAT -> (float) readDouble();
            case INT32, SINT32, SFIXED32 -> (int) readInteger(Integer.SIZE, true);
            case UINT32, FIXED32 -> (int) readInteger(Integer.SIZE, false);
            case INT64, SINT64, SFIXED64 -> readInteger(Long.SIZE, true);
            case UINT64, FIXED64 -> readInteger(Long.SIZE, false);
        };
    }

    /**
     * Reads a string and replaces unpaired surrogates. JavaScript produces them when it truncates a string, which must
     * not fail the whole export.
     */
    private String readString() throws MalformedPushException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw unexpectedValueError("a string");
        }
        return replaceLoneSurrogates(json.getString());
    }

    private static String replaceLoneSurrogates(String text) {
        return Utf16.isWellFormed(text)
                ? text
                : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    private ByteString readBytes(boolean isId) throws MalformedPushException {
        String text = readString();
        try {
            return ByteString.copyFrom(
                    isId
                            ? HexFormat.of().parseHex(text)
                            : Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException e) {
            throw unexpectedValueError(isId ? "hexadecimal digits" : "base64");
        }
    }

    private boolean readBoolean() throws MalformedPushException {
        if (!json.currentToken().isBoolean()) {
            throw unexpectedValueError("true or false");
        }
        return json.getBooleanValue();
    }

    private EnumValueDescriptor readEnum(FieldDescriptor field) throws MalformedPushException {
        EnumValueDescriptor byName = field.getEnumType().findValueByName(readNumberText());
        return byName != null
                ? byName
                : field.getEnumType().findValueByNumberCreatingIfUnknown((int) readInteger(Integer.SIZE, true));
    }

    private double readDouble() throws MalformedPushException {
        String text = readNumberText();
        if (!DOUBLE.matcher(text).matches()) {
            throw unexpectedValueError("a number");
        }
        return Double.parseDouble(text);
    }

    /** Reads an integer from its digits, because a double cannot hold a nanosecond timestamp exactly. */
    private long readInteger(int bits, boolean isSigned) throws MalformedPushException {
        try {
            BigDecimal number = new BigDecimal(readNumberText());
            if (Math.abs((long) number.scale()) <= NUMBER_LENGTH_MAX) {
                BigInteger integer = number.toBigIntegerExact();
                if (isSigned ? integer.bitLength() < bits : integer.signum() >= 0 && integer.bitLength() <= bits) {
                    return integer.longValue();
                }
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw unexpectedValueError("a whole number");
        }
        throw unexpectedValueError("a whole number of " + bits + " bits" + (isSigned ? "" : " without a sign"));
    }

    /** Returns the text of a numeric value, which may be written as a JSON number or string. */
    private String readNumberText() throws MalformedPushException {
        boolean isNumberOrString = json.currentToken().isNumeric() || json.currentToken() == JsonToken.VALUE_STRING;
        if (!isNumberOrString || json.getStringLength() > NUMBER_LENGTH_MAX) {
            throw unexpectedValueError("a number");
        }
        return json.getString();
    }

    private MalformedPushException unexpectedValueError(String expected) {
        String path = json.streamReadContext().pathAsPointer().toString();
        return new MalformedPushException(Reason.of(
                "%s: expected %s",
                path.isEmpty() ? Reason.of("the body") : Reason.ofInput(truncateForError(path), "a field"),
                Reason.ofPublic(expected)));
    }

    private static String truncateForError(String text) {
        return replaceLoneSurrogates(Utf16.truncate(text, 300));
    }

    /** Encodes a response as JSON. Supports only message, string and integer fields. */
    static byte[] encodeResponse(Message response) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            writeValue(response, out);
        }
        return bytes.toByteArray();
    }

    private static void writeValue(Object value, JsonGenerator out) {
        if (value instanceof Message message) {
            out.writeStartObject();
            message.getAllFields().forEach((field, each) -> writeValue(each, out.writeName(field.getJsonName())));
            out.writeEndObject();
        } else if (value instanceof Integer number) {
            out.writeNumber(number);
        } else {
            out.writeString(value.toString());
        }
    }
}
