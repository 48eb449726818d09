package dev.quorumgate.admin.cli.base;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;

/** Lets the JDK's HTTP client reach host names with an underscore, which Docker Compose and Swarm generate. */
public final class HttpRequests {
    private HttpRequests() {}

    /**
     * Allows requests to set the {@code Host} header. Must be called before the JDK's HTTP client is loaded, because
     * the client reads the system property only once.
     */
    public static void allowHostHeader() {
        System.getProperties()
                .merge("jdk.httpclient.allowRestrictedHeaders", "host", (existing, added) -> existing + "," + added);
    }

    /** Returns a URL, which may be malformed, without its password and its query, for messages. */
    public static String redact(String url) {
        return url.replaceFirst("(?s)^(\\w+://|(?=[^/]*:)).*@", "$1***@").replaceFirst("(?s)(://.*?\\?).+", "$1***");
    }

    /** Returns true if the host name contains an underscore, in which case {@link URI#getHost} returns null. */
    public static boolean hasUnderscoreInHost(URI url) {
        return String.valueOf(url.getRawAuthority()).matches("[\\w.-]*_[\\w.-]*(:\\d+)?");
    }

    /**
     * Returns a request builder for the URL. A host name with an underscore is resolved here, and sent in the
     * {@code Host} header.
     *
     * @throws UnknownHostException if a host name with an underscore cannot be resolved, or is used with HTTPS
     */
    public static HttpRequest.Builder newBuilder(URI url) throws UnknownHostException {
        if (!hasUnderscoreInHost(url)) {
            return HttpRequest.newBuilder(url);
        }
        if ("https".equalsIgnoreCase(url.getScheme())) {
            throw new UnknownHostException("Java does not support TLS for host names with an underscore");
        }
        InetAddress address = InetAddress.getByName(url.getRawAuthority().replaceFirst(":.*", ""));
        String literal =
                address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
        return HttpRequest.newBuilder(URI.create(url.toString().replaceFirst("//[\\w.-]+", "//" + literal)))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Host", url.getRawAuthority());
    }
}
