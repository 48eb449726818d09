package dev.quorumgate.metrics.write;

import dev.quorumgate.metrics.format.EscapedName;
import dev.quorumgate.metrics.format.NameRules;
import java.util.Optional;

/**
 * The schemes for escaping metric and label names that are outside the legacy Prometheus character set. A scraper
 * selects the scheme in its {@code Accept} header. Legacy names are never changed.
 *
 * <p>A colon in a label name is also escaped. The Pushgateway leaves it unescaped, which breaks its scrapes.
 */
public enum Escaping {
    /** Leaves names unchanged. The text formats quote them instead. */
    ALLOW_UTF8("allow-utf-8") {
        @Override
        String escape(String name, boolean colonAllowed) {
            return name;
        }
    },

    /** Replaces each non-legacy character with an underscore. */
    UNDERSCORES("underscores") {
        @Override
        void append(StringBuilder out, int character, boolean isLegacy) {
            out.appendCodePoint(isLegacy ? character : '_');
        }
    },

    /** Replaces a dot with {@code _dot_}, and an underscore or any other non-legacy character with two underscores. */
    DOTS("dots") {
        @Override
        void append(StringBuilder out, int character, boolean isLegacy) {
            if (character == '.') {
                out.append("_dot_");
            } else if (character == '_' || !isLegacy) {
                out.append("__");
            } else {
                out.appendCodePoint(character);
            }
        }
    },

    /** Replaces each non-legacy character with its hexadecimal code point, which {@link EscapedName} can reverse. */
    VALUES("values") {
        @Override
        String prefix() {
            return EscapedName.PREFIX;
        }

        @Override
        void append(StringBuilder out, int character, boolean isLegacy) {
            if (character == '_') {
                out.append("__");
            } else if (isLegacy) {
                out.appendCodePoint(character);
            } else {
                out.append('_').append(Integer.toHexString(character)).append('_');
            }
        }
    };

    private final String headerValue;

    Escaping(String headerValue) {
        this.headerValue = headerValue;
    }

    /**
     * Returns the scheme for the {@code escaping} parameter of an {@code Accept} header, or empty if the value is
     * unknown.
     */
    static Optional<Escaping> of(String headerValue) {
        for (Escaping scheme : values()) {
            if (scheme.headerValue.equals(headerValue)) {
                return Optional.of(scheme);
            }
        }
        return Optional.empty();
    }

    /** Returns the scheme's name in {@code Accept} and {@code Content-Type} headers. */
    public String headerValue() {
        return headerValue;
    }

    public String escapeMetricName(String name) {
        return NameRules.LEGACY.isValidMetricName(name) ? name : escape(name, true);
    }

    public String escapeLabelName(String name) {
        return NameRules.LEGACY.isValidLabelName(name) ? name : escape(name, false);
    }

    String escape(String name, boolean colonAllowed) {
        StringBuilder escaped = new StringBuilder(prefix());
        for (int i = 0; i < name.length(); i += Character.charCount(name.codePointAt(i))) {
            int character = name.codePointAt(i);
            // The position excludes the prefix, so a leading digit is always escaped.
            boolean legacy = i == 0
                    ? NameRules.isLegacyNameStart(character, colonAllowed)
                    : NameRules.isLegacyNamePart(character, colonAllowed);
            append(escaped, character, legacy);
        }
        return escaped.toString();
    }

    /** Returns the prefix that marks a name as escaped. */
    String prefix() {
        return "";
    }

    /**
     * Appends the escaped form of a character.
     *
     * @param isLegacy true if a legacy name allows the character at its position
     */
    void append(StringBuilder out, int character, boolean isLegacy) {
        out.appendCodePoint(character);
    }
}
