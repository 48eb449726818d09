package dev.quorumgate.app.logging;

/** Formats a log line as logfmt, such as {@code key=value key="a value with spaces"}. */
final class LogfmtLine implements LineFormat {
    @Override
    public void beginLine(StringBuilder line) {}

    @Override
    public void appendField(StringBuilder line, String key, String value) {
        if (line.length() > 0) {
            line.append(' ');
        }
        line.append(key).append('=');
        if (canOmitQuotes(value)) {
            line.append(value);
        } else {
            LineFormat.appendQuoted(line, value);
        }
    }

    @Override
    public void appendField(StringBuilder line, String key, Number value) {
        appendField(line, key, value.toString());
    }

    @Override
    public void endLine(StringBuilder line) {
        line.append('\n');
    }

    private static boolean canOmitQuotes(String value) {
        return !value.isEmpty()
                && value.chars()
                        .allMatch(c -> c > ' ' && c != '=' && c != '"' && !Character.isISOControl(c) && c != '\\');
    }
}
