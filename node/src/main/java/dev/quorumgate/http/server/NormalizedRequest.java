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
 * A request rewritten for routing by Javalin. The Pushgateway routes by the decoded path, whereas Javalin matches the
 * raw path. This wrapper therefore presents a decoded, canonical path without the route prefix.
 *
 * <p>HEAD is presented as GET, because Javalin would respond to HEAD without calling the route; Jetty still omits the
 * body. The {@code X-HTTP-Method-Override} header is removed, because it would let a GET delete a group.
 */
public final class NormalizedRequest extends Request.Wrapper {
    /**
     * The marker prepended to paths outside the route prefix. No result of {@link #routable} starts with this marker.
     */
    public static final String OUTSIDE_PREFIX = "/~outside";

    private static final Set<String> ROUTED_METHODS = Set.of("GET", "PUT", "POST", "DELETE", "OPTIONS");

    private final String prefix;
    private final HttpURI uri;
    private final HttpFields headers;

    /** The decoded path without the route prefix, or empty if the path is malformed or outside the prefix. */
    private Optional<RequestPath> path = Optional.empty();

    private Optional<RequestException> malformed = Optional.empty();

    /**
     * Wraps and normalizes a request.
     *
     * @param prefix the route prefix: either empty, or with a leading slash and no trailing slash
     */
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
        // Called several times per request, and unwrapping is faster than an attribute lookup.
        ServletRequest ofJetty = ((ServletRequestWrapper) ctx.req()).getRequest();
        return Request.as(((ServletApiRequest) ofJetty).getRequest(), NormalizedRequest.class);
    }

    private String normalize() {
        RequestPath whole;
        try {
            whole = RequestPath.decode(rawPath()).withoutLeadingSlashes();
        } catch (RequestException e) {
            malformed = Optional.of(e); // reported after authentication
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

    /** Escapes the characters of a decoded path that are special to Jetty or to Javalin's route patterns. */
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
     * Ignores the listener, so that the servlet layer does not complete a request that its HTTP/2 client has cancelled.
     * Completion would recycle the {@link Context}'s objects while the handler is still waiting for the Raft log. Every
     * handler has its own timeout, and its reads and writes fail anyway.
     */
    @Override
    public void addFailureListener(Consumer<Throwable> listener) {}

    /**
     * Returns the HTTP method used for routing. Unsupported methods become OTHER, because Javalin would confuse a
     * method named BEFORE or AFTER with its own handler types.
     */
    @Override
    public String getMethod() {
        String method = super.getMethod();
        if (ROUTED_METHODS.contains(method)) {
return method;
}
return method.equals("HEAD") ? "GET" : "OTHER";
    }

    /**
     * Returns the path as the client sent it. Jetty ends the path at {@code #}, but the Pushgateway treats that
     * character as data, because a request line has no fragment.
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
