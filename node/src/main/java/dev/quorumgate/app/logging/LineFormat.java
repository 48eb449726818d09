package dev.quorumgate.app.logging;

import dev.quorumgate.common.text.ControlCharacters;
import tools.jackson.core.io.JsonStringEncoder;

/** The syntax in which a log line's key-value pairs are written: logfmt or JSON. */
interface LineFormat {
    void beginLine(StringBuilder line);

    /** Appends a key with a string value to the line. */
    void appendField(StringBuilder line, String key, String value);

    /** Appends a key with a numeric value to the line. */
    void appendField(StringBuilder line, String key, Number value);

    void endLine(StringBuilder line);

    /** Appends a JSON string. JSON allows DEL and C1 control characters, but they could control a terminal. */
    static void appendQuoted(StringBuilder line, String value) {
        StringBuilder json = new StringBuilder(value.length());
        JsonStringEncoder.getInstance().quoteAsString(value, json);
        line.append('"').append(ControlCharacters.escape(json.toString())).append('"');
    }
}
