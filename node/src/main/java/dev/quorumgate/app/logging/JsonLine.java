package dev.quorumgate.app.logging;

/** Formats a log line as a JSON object, such as {@code {"key":"value","number":1}}. */
final class JsonLine implements LineFormat {
    @Override
    public void beginLine(StringBuilder line) {
        line.append('{');
    }

    @Override
    public void appendField(StringBuilder line, String key, String value) {
        addKey(line, key);
        LineFormat.appendQuoted(line, value);
    }

    @Override
    public void appendField(StringBuilder line, String key, Number value) {
        addKey(line, key);
        line.append(value);
    }

    private static void addKey(StringBuilder line, String key) {
        if (line.length() > 1) {
            line.append(',');
        }
        LineFormat.appendQuoted(line, key);
        line.append(':');
    }

    @Override
    public void endLine(StringBuilder line) {
        line.append("}\n");
    }
}
