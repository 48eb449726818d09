package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.RequestException;
import io.javalin.http.Context;
import io.javalin.http.Header;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.eclipse.jetty.ee10.servlet.ServletApiRequest;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Request;

/**
 * A request in the form that Javalin routes. The Pushgateway routes by the decoded path, while Javalin matches the path as it was sent. So
 * Javalin sees a path that is decoded, lacks the route prefix, and has one spelling.
 *
 * <p>Javalin sees HEAD as GET, because it would answer HEAD without asking the route; Jetty still sends no body. It does not see the header
 * {@code X-HTTP-Method-Override}, with which a GET could delete a group.
 */
public final class NormalizedRequest extends Request.Wrapper {
    /** Javalin sees this before a path that is not below the route prefix. No {@link #routable} path begins with it. */
    public static final String OUTSIDE_PREFIX = "/~outside";

    private static final Set<String> ROUTED_METHODS = Set.of("GET", "PUT", "POST", "DELETE", "OPTIONS");

    private final String prefix;
    private final HttpURI uri;
    private final HttpFields headers;

    /** Without the route prefix; empty if the path is not below it, or is malformed. */
    private Optional<RequestPath> path = Optional.empty();

    private Optional<RequestException> malformed = Optional.empty();

    /** @param prefix of all paths; empty, or with a leading and without a trailing slash */
    NormalizedRequest(Request sent, String prefix) {
        super(sent);
        this.prefix = prefix;
        HttpURI sentUri = sent.getHttpURI();
        String routed = normalize();
        this.uri = routed.equals(sentUri.getPath())
                ? sentUri
                : HttpURI.build().path(routed).query(sentUri.getQuery()).asImmutable();
        this.headers = sent.getHeaders().contains(Header.X_HTTP_METHOD_OVERRIDE)
                ? HttpFields.build(sent.getHeaders()).remove(Header.X_HTTP_METHOD_OVERRIDE)
                : sent.getHeaders();
    }

    static NormalizedRequest of(Context ctx) {
        // This is called several times for each request, and a search by attribute takes longer.
        ServletRequest ofJetty = ((ServletRequestWrapper) ctx.req()).getRequest();
        return Request.as(((ServletApiRequest) ofJetty).getRequest(), NormalizedRequest.class);
    }

    private String normalize() {
        RequestPath whole;
        try {
            whole = RequestPath.decode(rawPath()).withoutLeadingSlashes();
        } catch (RequestException e) {
            malformed = Optional.of(e); // reported once the password has been checked
            return OUTSIDE_PREFIX;
        }
        if (!whole.isBelow(prefix)) {
            whole = whole.withEncodedSlashesAsSeparators();
        }
        if (!whole.isBelow(prefix)) {
            return OUTSIDE_PREFIX + "/" + routable(whole.decoded().replaceFirst("^/", ""));
        }
        RequestPath below = whole.withoutPrefix(prefix).withoutLeadingSlashes();
        path = Optional.of(below);
        return below.decoded().isEmpty()
                ? OUTSIDE_PREFIX
                : routable(below.withEncodedSlashesAsSeparators().decoded());
    }

    /** Spells a decoded path without the characters that mean something to Jetty or to the patterns of Javalin. */
    public static String routable(String path) {
        StringBuilder routable = new StringBuilder(path.length());
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            boolean beginsComponent = i > 0 && path.charAt(i - 1) == '/';
            boolean isPlain =
                    c < 128 && (Character.isLetterOrDigit(c) || (beginsComponent ? "-_@" : "-_@./").indexOf(c) >= 0);
            if (isPlain) {
                routable.append(c);
            } else {
                routable.append('~').append(Integer.toHexString(c)).append('~');
            }
        }
        return routable.toString();
    }

    @Override
    public HttpURI getHttpURI() {
        return uri;
    }

    @Override
    public HttpFields getHeaders() {
        return headers;
    }

    /**
     * Keeps the servlet layer from ending a request that its HTTP/2 client has cancelled. It would reuse the objects of the {@link Context}
     * while the handler still waits for the log. Each handler ends in time by itself, and its reads and writes fail anyway.
     */
    @Override
    public void addFailureListener(Consumer<Throwable> listener) {}

    /** Javalin would take a method with the name BEFORE or AFTER for its own handlers of that name. */
    @Override
    public String getMethod() {
        String method = super.getMethod();
        return ROUTED_METHODS.contains(method) ? method : method.equals("HEAD") ? "GET" : "OTHER";
    }

    /**
     * The path as the client sent it. For the web server, {@code #} ends the path; for the Pushgateway it is data, since a request line has
     * no fragment.
     */
    String rawPath() {
        HttpURI sent = getWrapped().getHttpURI();
        String raw = Objects.requireNonNullElse(sent.getPath(), "");
        return sent.getFragment() == null || sent.getQuery() != null
                ? raw
                : raw + "#" + sent.getFragment().split("\\?", 2)[0];
    }

    String prefix() {
        return prefix;
    }

    Optional<RequestPath> path() {
        return path;
    }

    Optional<RequestException> malformed() {
        return malformed;
    }
}
