package dev.quorumgate.http.json;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.push.MultiPushItem;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.select.InvalidParameterException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses the JSON body of a multi-group push, such as {@code {"pushes":[{"labels":{"job":"x"},"method":"PUT","body":"m
 * 1\n"}]}}. Unknown keys are rejected, so that a typo is not silently ignored.
 */
public final class PushRequest {
    private static final int PUSHES_MAX = 1000;
    private static final int NESTING_MAX = 10;
    private static final int EXCERPT_LENGTH_MAX = 200;

    private final JsonParser json;

    private PushRequest(JsonParser json) {
        this.json = json;
    }

    /**
     * Parses a request body into its pushes.
     *
     * @param bytesMax the maximum length of a JSON string in the body
     * @throws InvalidParameterException if the body is not valid JSON or has the wrong structure
     */
    public static List<MultiPushItem> parse(InputStream in, int bytesMax) throws InvalidParameterException {
        JsonFactory factory = JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(bytesMax)
                        .maxNestingDepth(NESTING_MAX)
                        .build())
                .build();
        // By default, Jackson also accepts UTF-16 and UTF-32, and ignores invalid characters.
        Reader reader = new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder());
        try (JsonParser json = factory.createParser(ObjectReadContext.empty(), reader)) {
            return new PushRequest(json).readPushes();
        } catch (JacksonIOException e) {
            // The body is in memory, so an I/O error can only come from the UTF-8 decoder.
            throw new InvalidParameterException("body", "the body is not valid JSON: it is not UTF-8");
        } catch (JacksonException e) {
            throw new InvalidParameterException(
                    "body",
                    "the body is not valid JSON: " + formatErrorLocation(e) + toSafeExcerpt(e.getOriginalMessage()));
        }
    }

    private static String formatErrorLocation(JacksonException error) {
        TokenStreamLocation location = error.getLocation();
        return location == null || location.getLineNr() < 1
                ? ""
                : "line " + location.getLineNr() + ", column " + location.getColumnNr() + ": ";
    }

    /**
     * Makes request text safe for an error message by truncating it and replacing unpaired surrogates, which cannot be
     * encoded.
     */
    private static String toSafeExcerpt(@Nullable String text) {
        String fullText = String.valueOf(text);
        String excerpt =
                fullText.length() <= EXCERPT_LENGTH_MAX ? fullText : fullText.substring(0, EXCERPT_LENGTH_MAX) + "…";
        return new String(excerpt.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    private List<MultiPushItem> readPushes() throws InvalidParameterException {
        List<MultiPushItem> pushes = new ArrayList<>();
        json.nextToken();
        expectToken(JsonToken.START_OBJECT, "body");
        while (json.nextToken() != JsonToken.END_OBJECT) {
            requireKnownKey("body", "pushes");
            json.nextToken();
            expectToken(JsonToken.START_ARRAY, "pushes");
            while (json.nextToken() != JsonToken.END_ARRAY) {
                if (pushes.size() == PUSHES_MAX) {
                    throw new InvalidParameterException(
                            "pushes", "more than " + PUSHES_MAX + " pushes in one request; send fewer at a time");
                }
                pushes.add(readPush("pushes[" + pushes.size() + "]"));
            }
        }
        if (json.nextToken() != null) {
            throw new InvalidParameterException("body", "the body continues after the end of its JSON object");
        }
        if (pushes.isEmpty()) {
            throw new InvalidParameterException("pushes", "pushes: expected a list of one or more pushes");
        }
        return pushes;
    }

    private MultiPushItem readPush(String objectPath) throws InvalidParameterException {
        @Nullable SortedMap<String, String> labels = null;
        Optional<Boolean> replacesGroup = Optional.empty();
        String contentType = "";
        byte @Nullable [] body = null;
        expectToken(JsonToken.START_OBJECT, objectPath);
        while (json.nextToken() != JsonToken.END_OBJECT) {
            requireKnownKey(objectPath, "labels", "method", "content_type", "body", "body_base64");
            String name = json.currentName();
            String jsonPath = objectPath + "." + name;
            json.nextToken();
            switch (name) {
                case "labels" -> labels = readLabels(jsonPath);
                case "method" -> replacesGroup = Optional.of(readIsPutMethod(jsonPath));
                case "content_type" -> contentType = readString(jsonPath);
                default -> {
                    if (body != null) {
                        throw new InvalidParameterException(
                                jsonPath, objectPath + ": expected either body or body_base64, not both");
                    }
                    body = name.equals("body")
                            ? readString(jsonPath).getBytes(StandardCharsets.UTF_8)
                            : readBase64(jsonPath);
                }
            }
        }
        if (labels == null || replacesGroup.isEmpty() || body == null) {
            throw new InvalidParameterException(
                    objectPath, objectPath + ": expected labels, method (PUT or POST), and body or body_base64");
        }
        return new MultiPushItem(
                labels, replacesGroup.get() ? Command.Scope.GROUP : Command.Scope.NAMED_FAMILIES, contentType, body);
    }

    private SortedMap<String, String> readLabels(String jsonPath) throws InvalidParameterException {
        SortedMap<String, String> labels = new TreeMap<>();
        expectToken(JsonToken.START_OBJECT, jsonPath);
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String name = json.currentName();
            requireWellFormedUtf16(jsonPath, name);
            json.nextToken();
            labels.put(name, readString(jsonPath + "." + toSafeExcerpt(name)));
            if (labels.size() > GroupingKey.LABELS_MAX) {
                throw new InvalidParameterException(
                        jsonPath, jsonPath + ": more than " + GroupingKey.LABELS_MAX + " labels");
            }
        }
        return labels;
    }

    private boolean readIsPutMethod(String jsonPath) throws InvalidParameterException {
        String method = readString(jsonPath);
        if (!method.equals("PUT") && !method.equals("POST")) {
            throw new InvalidParameterException(
                    jsonPath,
                    jsonPath
                            + ": expected \"PUT\" (replaces the group) or \"POST\" (replaces metrics of the same names),"
                            + " got \"" + toSafeExcerpt(method) + "\"");
        }
        return method.equals("PUT");
    }

    private byte[] readBase64(String jsonPath) throws InvalidParameterException {
        try {
            return Base64.getDecoder().decode(readString(jsonPath));
        } catch (IllegalArgumentException e) {
            throw new InvalidParameterException(jsonPath, jsonPath + ": not base64: " + e.getMessage());
        }
    }

    private String readString(String jsonPath) throws InvalidParameterException {
        expectToken(JsonToken.VALUE_STRING, jsonPath);
        String text = json.getString();
        requireWellFormedUtf16(jsonPath, text);
        return text;
    }

    /** Rejects a string with an unpaired surrogate, which a JSON escape sequence can produce. */
    private static void requireWellFormedUtf16(String jsonPath, String text) throws InvalidParameterException {
        if (!Utf16.isWellFormed(text)) {
            throw new InvalidParameterException(jsonPath, jsonPath + ": a lone surrogate, which is not a character");
        }
    }

    private void requireKnownKey(String objectPath, String... knownKeys) throws InvalidParameterException {
        for (String name : knownKeys) {
            if (name.equals(json.currentName())) {
                return;
            }
        }
        String unknownKey = toSafeExcerpt(json.currentName());
        throw new InvalidParameterException(
                objectPath + "." + unknownKey,
                objectPath + ": unknown key \"" + unknownKey + "\"; known keys are " + String.join(", ", knownKeys));
    }

    private void expectToken(JsonToken token, String jsonPath) throws InvalidParameterException {
        if (json.currentToken() != token) {
            throw new InvalidParameterException(
                    jsonPath,
                    jsonPath + ": expected " + describeToken(token) + ", got " + describeToken(json.currentToken()));
        }
    }

    private static String describeToken(@Nullable JsonToken token) {
        if (token == null) {
            return "nothing";
        }
        return switch (token) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "a list";
            case VALUE_STRING -> "a string";
            case VALUE_NULL -> "null";
            case VALUE_TRUE, VALUE_FALSE -> "a boolean";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "a number";
            default -> "the end";
        };
    }
}
