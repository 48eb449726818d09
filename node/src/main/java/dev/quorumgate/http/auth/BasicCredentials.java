package dev.quorumgate.http.auth;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client's basic auth user name and password (RFC 7617). Not a record, so that the credentials cannot be logged by
 * accident.
 */
final class BasicCredentials {
    private static final String SCHEME = "Basic ";

    private final String user;
    private final byte[] password;

    private BasicCredentials(String user, byte[] password) {
        this.user = user;
        this.password = password;
    }

    /**
     * Parses an {@code Authorization} header. Returns empty if the header is missing, is malformed, or has a scheme
     * other than Basic.
     */
    static Optional<BasicCredentials> parse(@Nullable String authorization) {
        if (authorization == null || !hasScheme(authorization)) {
            return Optional.empty();
        }
        byte[] decoded;
        try {
            decoded = Base64.getDecoder().decode(authorization.substring(SCHEME.length()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        for (int i = 0; i < decoded.length; i++) {
            if (decoded[i] == ':') {
                return Optional.of(new BasicCredentials(
                        new String(decoded, 0, i, StandardCharsets.UTF_8),
                        Arrays.copyOfRange(decoded, i + 1, decoded.length)));
            }
        }
        return Optional.empty();
    }

    /** Returns whether an {@code Authorization} header has the Basic scheme, even if the rest is malformed. */
    static boolean hasScheme(@Nullable String authorization) {
        return authorization != null && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    }

    String user() {
        return user;
    }

    byte[] password() {
        return password;
    }
}
