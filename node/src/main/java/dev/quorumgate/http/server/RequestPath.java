package dev.quorumgate.http.server;

import dev.quorumgate.common.text.Utf8Length;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The path of a request, percent-decoded once. An encoded slash belongs to its component.
 *
 * <p>The bytes need not be UTF-8, so each character of the strings here is one byte.
 *
 * @param decoded begins with a slash; {@link #ENCODED_SLASH} stands for each slash that was encoded
 */
public record RequestPath(String decoded) {
    private static final char REPLACEMENT = '\uFFFD';
    /** Not a byte, so that it cannot occur otherwise. */
    private static final char ENCODED_SLASH = '\u2044';

    /**
     * Decodes the path of a request line.
     *
     * @throws RequestException if an escape is malformed, or the path has {@code .} or {@code ..} in it, or bytes that are
     *     not UTF-8 and not escaped
     */
    public static RequestPath decode(String raw) {
        if (raw.indexOf(REPLACEMENT) >= 0) {
            // The web server replaces bytes that it cannot decode with this character, so that different paths would
            // name one group.
            throw new RequestException(
                    RefusalReason.MALFORMED, "invalid UTF-8 in the path; if U+FFFD itself is meant, percent-encode it");
        }
        if (raw.indexOf('%') < 0 && !raw.contains("/.") && raw.startsWith("/") && Utf8Length.of(raw) == raw.length()) {
            return new RequestPath(raw); // nothing to decode or refuse
        }
        for (String component : raw.split("/", -1)) {
            if (component.equals(".") || component.equals("..")) {
                throw new RequestException(
                        RefusalReason.MALFORMED,
                        "path component \"" + component + "\" is not allowed; write it as %2E in a label value");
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
                        RefusalReason.MALFORMED, "400 Bad Request: malformed percent escape in the path");
            }
            char c = (char) (high << 4 | low);
            decoded.append(c == '/' ? ENCODED_SLASH : c);
            i += 2;
        }
        return new RequestPath(decoded.toString());
    }

    /** The path if encoded slashes separate components, for clients that encode the whole path. */
    public RequestPath withEncodedSlashesAsSeparators() {
        return new RequestPath(decoded.replace(ENCODED_SLASH, '/')).withoutLeadingSlashes();
    }

    /** Without doubled slashes at the start, which result from a base URL that ends in a slash. */
    public RequestPath withoutLeadingSlashes() {
        int first = 0;
        while (decoded.startsWith("//", first)) {
            first++;
        }
        return new RequestPath(decoded.substring(first));
    }

    /** Without slashes at the end. */
    RequestPath withoutTrailingSlashes() {
        int end = decoded.length();
        while (end > 0 && decoded.charAt(end - 1) == '/') {
            end--;
        }
        return new RequestPath(decoded.substring(0, end));
    }

    /** Whether the path is below {@code prefix}, or is it. */
    public boolean isBelow(String prefix) {
        return decoded.startsWith(prefix)
                && (decoded.length() == prefix.length() || decoded.charAt(prefix.length()) == '/');
    }

    /** What follows a prefix that this path {@linkplain #isBelow is below}. */
    public RequestPath withoutPrefix(String prefix) {
        return new RequestPath(decoded.substring(prefix.length()));
    }

    /** The parts between slashes; {@code /a/} has the parts "a" and "". */
    public List<String> components() {
        List<String> components = Arrays.asList(decoded.substring(1).split("/", -1));
        components.replaceAll(component -> component.replace(ENCODED_SLASH, '/'));
        return components;
    }
}
