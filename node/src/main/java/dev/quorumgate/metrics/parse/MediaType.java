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
            skipBlanks();
            int start = position;
            boolean isValid = readName();
            String name = header.substring(start, position).toLowerCase(Locale.ROOT);
            Map<String, String> parameters = new HashMap<>();
            skipBlanks();
            while (isValid && at(';')) {
                skip();
                skipBlanks();
                if (position == header.length()) {
                    break;
                }
                isValid = readParameter(parameters);
                skipBlanks();
            }
            return isValid && position == header.length()
                    ? Optional.of(new MediaType(name, Map.copyOf(parameters)))
                    : Optional.empty();
        }

        private boolean readName() {
            if (!readToken()) {
                return false;
            }
            if (!at('/')) {
                return true;
            }
            skip();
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
            skipBlanks();
            if (!at('=')) {
                return false;
            }
            skip();
            skipBlanks();
            Optional<String> value = at('"') ? readQuoted() : readPlain();
            if (value.isEmpty()) {
                return false;
            }
            String before = parameters.putIfAbsent(name, value.get());
            return before == null || before.equals(value.get());
        }

        private Optional<String> readPlain() {
            int start = position;
            return readToken() ? Optional.of(header.substring(start, position)) : Optional.empty();
        }

        private Optional<String> readQuoted() {
            StringBuilder value = new StringBuilder();
            for (skip(); position < header.length(); skip()) {
                if (at('"')) {
                    skip();
                    return Optional.of(value.toString());
                }
                // A backslash escapes only separators, because browsers send file paths with unescaped backslashes.
                boolean escape = at('\\') && position + 1 < header.length() && isSeparator(position + 1);
                position += escape ? 1 : 0;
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

        private void skipBlanks() {
            while (at(' ') || at('\t')) {
                position++;
            }
        }

        private boolean at(char c) {
            return position < header.length() && header.charAt(position) == c;
        }

        private void skip() {
            position++;
        }
    }
}
