package dev.quorumgate.http.server;

import com.google.common.base.CharMatcher;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A request path, percent-decoded exactly once. An encoded slash is part of its segment, not a separator.
 *
 * <p>The decoded bytes need not be valid UTF-8, so each character in this class's strings represents one byte.
 *
 * @param decoded the path with a leading slash, and with {@link #ENCODED_SLASH} in place of each encoded slash
 */
public record RequestPath(String decoded) {
    private static final char REPLACEMENT = '\uFFFD';
    /** The placeholder for an encoded slash. It is outside the byte range, so it cannot collide with a decoded byte. */
    private static final char ENCODED_SLASH = '\u2044';

    /**
     * Decodes the path of a request line.
     *
     * @throws RequestException if the path contains a malformed escape, a {@code .} or {@code ..} segment, or unescaped
     *     bytes that are not UTF-8
     */
    public static RequestPath decode(String raw) {
        if (raw.indexOf(REPLACEMENT) >= 0) {
            // Jetty replaces undecodable bytes with this character, so different paths could name the same group.
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    Reason.of("invalid UTF-8 in the path; if U+FFFD itself is meant, percent-encode it"));
        }
        if (raw.indexOf('%') < 0
                && !raw.contains("/.")
                && raw.startsWith("/")
                && CharMatcher.ascii().matchesAllOf(raw)) {
            return new RequestPath(raw); // nothing to decode or reject
        }
        for (String component : raw.split("/", -1)) {
            if (component.equals(".") || component.equals("..")) {
                throw new RequestException(
                        RefusalReason.MALFORMED,
                        Reason.ofPublic("path component \"" + component
                                + "\" is not allowed; write it as %2E in a label value"));
            }
        }
        byte[] bytes = raw.getBytes(StandardCharsets.UTF_8);
        StringBuilder decoded = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] != '%') {
                decoded.append((char) (bytes[i] & 0xFF));
                continue;
            }
            int high = i + 2 < bytes.length ? Character.digit(bytes[i + 1], 16) : -1;
            int low = i + 2 < bytes.length ? Character.digit(bytes[i + 2], 16) : -1;
            if (high < 0 || low < 0) {
                throw new RequestException(
                        RefusalReason.MALFORMED, Reason.of("400 Bad Request: malformed percent escape in the path"));
            }
            char c = (char) (high << 4 | low);
            decoded.append(c == '/' ? ENCODED_SLASH : c);
            i += 2;
        }
        return new RequestPath(decoded.toString());
    }

    /** Returns this path with encoded slashes treated as separators, for clients that encode the whole path. */
    public RequestPath withEncodedSlashesAsSeparators() {
        return new RequestPath(decoded.replace(ENCODED_SLASH, '/')).collapseLeadingSlashes();
    }

    /** Collapses repeated leading slashes, which result from a base URL that ends in a slash. */
    public RequestPath collapseLeadingSlashes() {
        int first = 0;
        while (decoded.startsWith("//", first)) {
            first++;
        }
        return new RequestPath(decoded.substring(first));
    }

    RequestPath withoutTrailingSlashes() {
        return new RequestPath(CharMatcher.is('/').trimTrailingFrom(decoded));
    }

    /** Returns whether this path equals {@code prefix} or is a subpath of it. */
    public boolean hasPrefix(String prefix) {
        return decoded.startsWith(prefix)
                && (decoded.length() == prefix.length() || decoded.charAt(prefix.length()) == '/');
    }

    /** Returns the remainder of this path after {@code prefix}, for which {@link #hasPrefix} must be true. */
    public RequestPath withoutPrefix(String prefix) {
        return new RequestPath(decoded.substring(prefix.length()));
    }

    /** Returns the segments between slashes. For example, {@code /a/} has the segments "a" and "". */
    public List<String> components() {
        List<String> components = Arrays.asList(decoded.substring(1).split("/", -1));
        components.replaceAll(component -> component.replace(ENCODED_SLASH, '/'));
        return components;
    }
}
