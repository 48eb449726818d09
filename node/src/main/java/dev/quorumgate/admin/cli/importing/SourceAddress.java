package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.HttpRequests;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The URL, credentials and TLS settings of a Pushgateway to import from.
 *
 * @param baseUrl the base URL, without a trailing slash
 * @param authorization the value of the {@code Authorization} header, if any
 * @param tls a TLS context with custom CAs, or empty to use the system trust store
 */
public record SourceAddress(String baseUrl, Optional<String> authorization, Optional<SSLContext> tls) {
    private static final String INVALID_URL_MESSAGE =
            "expected http://HOST:PORT or https://HOST:PORT, optionally with a path";

    /**
     * Parses a Pushgateway URL entered by the user.
     *
     * @param url the URL, including the Pushgateway's path prefix
     * @throws IllegalArgumentException if the URL is invalid; the message explains why
     */
    public static SourceAddress of(String url) {
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(INVALID_URL_MESSAGE, e);
        }
        boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
        if (!isHttp || (uri.getHost() == null && !HttpRequests.hasUnderscoreInHost(uri))) {
            throw new IllegalArgumentException(INVALID_URL_MESSAGE);
        }
        if (uri.getPort() > 65_535) {
            throw new IllegalArgumentException("the port must be at most 65535");
        }
        if (uri.getRawUserInfo() != null) {
            throw new IllegalArgumentException(
                    "the password would be visible to others; use --user and --password-file");
        }
        if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw new IllegalArgumentException("it must not have a query or a fragment");
        }
        String baseUrl = uri.getScheme() + "://" + uri.getRawAuthority() + uri.getRawPath();
        return new SourceAddress(baseUrl.replaceAll("/+$", ""), Optional.empty(), Optional.empty());
    }

    /** Returns a copy of this address that uses basic auth (RFC 7617). */
    public SourceAddress withBasicAuth(String user, String password) {
        byte[] credentials = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return new SourceAddress(
                baseUrl, Optional.of("Basic " + Base64.getEncoder().encodeToString(credentials)), tls);
    }

    public SourceAddress withSslContext(SSLContext context) {
        return new SourceAddress(baseUrl, authorization, Optional.of(context));
    }

    @Override
    public String toString() {
        return baseUrl; // keeps the password out of messages
    }
}
