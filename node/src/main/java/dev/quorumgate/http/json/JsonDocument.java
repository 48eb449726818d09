package dev.quorumgate.http.json;

import java.io.IOException;
import java.io.OutputStream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * A single-line JSON response body that is generated while it is streamed, so it need not fit in memory. Strings are
 * escaped as in Go; see {@link GoEscapes}.
 */
public final class JsonDocument {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .characterEscapes(new GoEscapes())
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES, JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            // A truncated document must not look complete, and the caller owns the stream.
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT, StreamWriteFeature.AUTO_CLOSE_TARGET)
            .build();

    private final Content content;

    private JsonDocument(Content content) {
        this.content = content;
    }

    /** Writes one JSON value. */
    interface Content {
        void write(JsonGenerator json);
    }

    static JsonDocument of(Content content) {
        return new JsonDocument(content);
    }

    /**
     * Writes the document. The stream remains open, and is not flushed explicitly.
     *
     * @throws IOException if the stream fails; the document is then incomplete, and cannot be parsed
     */
    public void writeTo(OutputStream out) throws IOException {
        try {
            JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out);
            content.write(json);
            json.close();
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }
}
