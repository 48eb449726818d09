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
        public boolean allowsMetric(String name) {
            return isLegacy(name, true);
        }

        @Override
        public boolean allowsLabel(String name) {
            return isLegacy(name, false);
        }

        @Override
        public String labelInPath(String written) {
            return written;
        }
    },

    /** Allows any non-empty string without unpaired surrogates. */
    UTF8 {
        @Override
        public boolean allowsMetric(String name) {
            return !name.isEmpty() && Utf16.isWellFormed(name);
        }

        @Override
        public boolean allowsLabel(String name) {
            return !name.isEmpty() && Utf16.isWellFormed(name);
        }

        @Override
        public String labelInPath(String written) {
            return EscapedName.unescape(written);
        }
    };

    public abstract boolean allowsMetric(String name);

    public abstract boolean allowsLabel(String name);

    /** Decodes a label name from a URL path segment, without validating the result. */
    public abstract String labelInPath(String written);

    /** Returns whether a legacy (ASCII) name may start with the given character. */
    public static boolean isStart(int c, boolean colonAllowed) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c == ':' && colonAllowed);
    }

    /** Returns whether a legacy (ASCII) name may contain the given character after its first position. */
    public static boolean isContinuation(int c, boolean colonAllowed) {
        return isStart(c, colonAllowed) || (c >= '0' && c <= '9');
    }

    private static boolean isLegacy(String name, boolean colonAllowed) {
        if (name.isEmpty() || !isStart(name.charAt(0), colonAllowed)) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            if (!isContinuation(name.charAt(i), colonAllowed)) {
                return false;
            }
        }
        return true;
    }
}
