package dev.quorumgate.metrics.format;

import dev.quorumgate.common.text.Utf16;

/**
 * Which names metrics and labels may have. This is a setting of the node that receives a push. The other nodes apply and expose all names
 * that it has accepted.
 */
public enum NameRules {
    /** ASCII letters, digits and underscores, not beginning with a digit; colons too in metric names. */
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

    /** Any text that is not empty, without halves of surrogate pairs. */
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

    /** Whether a metric may have this name. */
    public abstract boolean allowsMetric(String name);

    /** Whether a label may have this name. */
    public abstract boolean allowsLabel(String name);

    /** The label name of a path component, which may not be allowed. */
    public abstract String labelInPath(String written);

    /** Whether a legacy name may begin with this character. */
    public static boolean isStart(int c, boolean colonAllowed) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c == ':' && colonAllowed);
    }

    /** Whether a legacy name may continue with this character. */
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
