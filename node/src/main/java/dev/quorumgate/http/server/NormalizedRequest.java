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
     * The marker prepended to paths outside the route prefix. No result of {@link #escapeForRouting} starts with this
     * marker.
     */
    public static final String OUTSIDE_PREFIX = "/~outside";

    private static final Set<String> ROUTED_METHODS = Set.of("GET", "PUT", "POST", "DELETE", "OPTIONS");

    private final String prefix;
    private final HttpURI uri;
    private final HttpFields headers;

    /** The decoded path without the route prefix, or empty if the path is malformed or outside the prefix. */
    private Optional<RequestPath> path = Optional.empty();

    private Optional<RequestException> pathError = Optional.empty();

    /**
     * Wraps and normalizes a request.
     *
     * @param prefix the route prefix: either empty, or with a leading slash and no trailing slash
     */
    NormalizedRequest(Request original, String prefix) {
        super(original);
        this.prefix = prefix;
        HttpURI originalUri = original.getHttpURI();
        String routedPath = normalizePath();
        this.uri = routedPath.equals(originalUri.getPath())
                ? originalUri
                : HttpURI.build().path(routedPath).query(originalUri.getQuery()).asImmutable();
        this.headers = original.getHeaders().contains(Header.X_HTTP_METHOD_OVERRIDE)
                ? HttpFields.build(original.getHeaders()).remove(Header.X_HTTP_METHOD_OVERRIDE)
                : original.getHeaders();
    }

    static NormalizedRequest of(Context ctx) {
        // Called several times per request, and unwrapping is faster than an attribute lookup.
        ServletRequest jettyRequest = ((ServletRequestWrapper) ctx.req()).getRequest();
        return Request.as(((ServletApiRequest) jettyRequest).getRequest(), NormalizedRequest.class);
    }

    private String normalizePath() {
        RequestPath fullPath;
        try {
            fullPath = RequestPath.decode(rawPath()).collapseLeadingSlashes();
        } catch (RequestException e) {
            pathError = Optional.of(e); // reported after authentication
            return OUTSIDE_PREFIX;
        }
        if (!fullPath.hasPrefix(prefix)) {
            fullPath = fullPath.withEncodedSlashesAsSeparators();
        }
        if (!fullPath.hasPrefix(prefix)) {
            return OUTSIDE_PREFIX + "/" + escapeForRouting(fullPath.decoded().replaceFirst("^/", ""));
        }
        RequestPath relativePath = fullPath.withoutPrefix(prefix).collapseLeadingSlashes();
        path = Optional.of(relativePath);
        return relativePath.decoded().isEmpty()
                ? OUTSIDE_PREFIX
                : escapeForRouting(relativePath.withEncodedSlashesAsSeparators().decoded());
    }

    /** Escapes the characters of a decoded path that are special to Jetty or to Javalin's route patterns. */
    public static String escapeForRouting(String path) {
        StringBuilder escaped = new StringBuilder(path.length());
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            boolean beginsComponent = i > 0 && path.charAt(i - 1) == '/';
            boolean isPlain =
                    c < 128 && (Character.isLetterOrDigit(c) || (beginsComponent ? "-_@" : "-_@./").indexOf(c) >= 0);
            if (isPlain) {
                escaped.append(c);
            } else {
                escaped.append('~').append(Integer.toHexString(c)).append('~');
            }
        }
        return escaped.toString();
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
        HttpURI originalUri = getWrapped().getHttpURI();
        String raw = Objects.requireNonNullElse(originalUri.getPath(), "");
        return originalUri.getFragment() == null || originalUri.getQuery() != null
                ? raw
                : raw + "#" + originalUri.getFragment().split("\\?", 2)[0];
    }

    String prefix() {
        return prefix;
    }

    Optional<RequestPath> path() {
        return path;
    }

    Optional<RequestException> pathError() {
        return pathError;
    }
}
