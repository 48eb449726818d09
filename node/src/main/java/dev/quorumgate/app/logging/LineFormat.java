package dev.quorumgate.app.logging;

/** The syntax in which a log line's key-value pairs are written: logfmt or JSON. */
interface LineFormat {
    void beginLine(StringBuilder line);

    /** Appends a key with a string value to the line. */
    void appendField(StringBuilder line, String key, String value);

    /** Appends a key with a numeric value to the line. */
    void appendField(StringBuilder line, String key, Number value);

    void endLine(StringBuilder line);
}
