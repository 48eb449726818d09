package dev.quorumgate.metrics.format;

import dev.quorumgate.common.text.Utf16;

/**
 * The validation scheme for metric and label names. Only the node that receives a push validates names; the other nodes
 * apply and expose whatever that node accepted.
 */
public enum NameRules {
    /** Allows ASCII letters, digits and underscores, but no leading digit. Metric names may also contain colons. */
    LEGACY {
        @Override
        public boolean isValidMetricName(String name) {
            return isLegacyName(name, true);
        }

        @Override
        public boolean isValidLabelName(String name) {
            return isLegacyName(name, false);
        }

        @Override
        public String decodePathLabelName(String segment) {
            return segment;
        }
    },

    /** Allows any non-empty string without unpaired surrogates. */
    UTF8 {
        @Override
        public boolean isValidMetricName(String name) {
            return !name.isEmpty() && Utf16.isWellFormed(name);
        }

        @Override
        public boolean isValidLabelName(String name) {
            return !name.isEmpty() && Utf16.isWellFormed(name);
        }

        @Override
        public String decodePathLabelName(String segment) {
            return EscapedName.unescape(segment);
        }
    };

    public abstract boolean isValidMetricName(String name);

    public abstract boolean isValidLabelName(String name);

    /** Decodes a label name from a URL path segment, without validating the result. */
    public abstract String decodePathLabelName(String segment);

    /** Returns whether a legacy (ASCII) name may start with the given character. */
    public static boolean isLegacyNameStart(int c, boolean colonAllowed) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c == ':' && colonAllowed);
    }

    /** Returns whether a legacy (ASCII) name may contain the given character after its first position. */
    public static boolean isLegacyNamePart(int c, boolean colonAllowed) {
        return isLegacyNameStart(c, colonAllowed) || (c >= '0' && c <= '9');
    }

    private static boolean isLegacyName(String name, boolean colonAllowed) {
        if (name.isEmpty() || !isLegacyNameStart(name.charAt(0), colonAllowed)) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            if (!isLegacyNamePart(name.charAt(i), colonAllowed)) {
                return false;
            }
        }
        return true;
    }
}
