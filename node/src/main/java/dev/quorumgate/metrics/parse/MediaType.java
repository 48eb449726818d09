package dev.quorumgate.metrics.parse;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A media type parsed from a {@code Content-Type} header (RFC 9110, section 8.3.1). Type and parameter names are
 * lowercase.
 *
 * <p>As in Go's {@code mime.ParseMediaType}, any syntax error invalidates the whole header.
 */
record MediaType(String name, Map<String, String> parameters) {
    private static final String SEPARATORS = "()<>@,;:\\\"/[]?=";

    /** Parses a {@code Content-Type} value, or returns empty if the value is malformed. */
    static Optional<MediaType> parse(String header) {
        return new Parser(header).parse();
    }

    private static final class Parser {
        private final String header;
        private int position;

        Parser(String header) {
            this.header = header;
        }

        Optional<MediaType> parse() {
            skipWhitespace();
            int start = position;
            boolean isValid = readName();
            String name = header.substring(start, position).toLowerCase(Locale.ROOT);
            Map<String, String> parameters = new HashMap<>();
            skipWhitespace();
            while (isValid && isAt(';')) {
                advance();
                skipWhitespace();
                if (position == header.length()) {
                    break;
                }
                isValid = readParameter(parameters);
                skipWhitespace();
            }
            return isValid && position == header.length()
                    ? Optional.of(new MediaType(name, Map.copyOf(parameters)))
                    : Optional.empty();
        }

        private boolean readName() {
            if (!readToken()) {
                return false;
            }
            if (!isAt('/')) {
                return true;
            }
            advance();
            return readToken();
        }

        /**
         * Reads a parameter into the map. Returns false if the parameter is malformed, or is repeated with a different
         * value.
         */
        private boolean readParameter(Map<String, String> parameters) {
            int start = position;
            if (!readToken()) {
                return false;
            }
            String name = header.substring(start, position).toLowerCase(Locale.ROOT);
            skipWhitespace();
            if (!isAt('=')) {
                return false;
            }
            advance();
            skipWhitespace();
            Optional<String> value = isAt('"') ? readQuotedValue() : readUnquotedValue();
            if (value.isEmpty()) {
                return false;
            }
            String previous = parameters.putIfAbsent(name, value.get());
            return previous == null || previous.equals(value.get());
        }

        private Optional<String> readUnquotedValue() {
            int start = position;
            return readToken() ? Optional.of(header.substring(start, position)) : Optional.empty();
        }

        private Optional<String> readQuotedValue() {
            StringBuilder value = new StringBuilder();
            for (advance(); position < header.length(); advance()) {
                if (isAt('"')) {
                    advance();
                    return Optional.of(value.toString());
                }
                // A backslash escapes only separators, because browsers send file paths with unescaped backslashes.
                boolean isEscape = isAt('\\') && position + 1 < header.length() && isSeparator(position + 1);
                position += isEscape ? 1 : 0;
                value.append(header.charAt(position));
            }
            return Optional.empty();
        }

        private boolean readToken() {
            int start = position;
            while (position < header.length() && isTokenCharacter(header.charAt(position))) {
                position++;
            }
            return position > start;
        }

        private static boolean isTokenCharacter(char c) {
            return c > ' ' && c < 0x7F && SEPARATORS.indexOf(c) < 0;
        }

        private boolean isSeparator(int index) {
            return SEPARATORS.indexOf(header.charAt(index)) >= 0;
        }

        private void skipWhitespace() {
            while (isAt(' ') || isAt('\t')) {
                position++;
            }
        }

        private boolean isAt(char c) {
            return position < header.length() && header.charAt(position) == c;
        }

        private void advance() {
            position++;
        }
    }
}
