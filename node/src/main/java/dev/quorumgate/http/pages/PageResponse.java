package dev.quorumgate.http.pages;

import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.PageLayout;
import dev.quorumgate.http.pages.view.PageRenderer;
import dev.quorumgate.http.scrape.AcceptEncoding;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** Sends web UI responses. The content security policy of HTML pages allows only same-origin resources. */
final class PageResponse {
    private static final int GZIP_BYTES_MIN = 1400;

    /** The default security and caching headers. Headers from the web configuration take precedence. */
    private static final Map<String, String> DEFAULT_HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
            "X-Frame-Options",
            "DENY",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "same-origin",
            "Cache-Control",
            "no-store");

    private PageResponse() {}

    static void send(Context ctx, int status, byte[] html) throws IOException {
        send(ctx, status, "text/html; charset=utf-8", html);
    }

    static void send(Context ctx, int status, String contentType, byte[] body) throws IOException {
        HttpServletResponse response = ctx.res();
        DEFAULT_HEADERS.forEach((name, value) -> {
            if (!response.containsHeader(name)) {
                response.setHeader(name, value);
            }
        });
        sendCompressed(ctx, status, contentType, body);
    }

    /** Sends a response body, gzip-compressed if it is large enough and the client accepts gzip. */
    static void sendCompressed(Context ctx, int status, String contentType, byte[] body) throws IOException {
        ctx.header("Vary", "Accept-Encoding");
        if (body.length < GZIP_BYTES_MIN
                || AcceptEncoding.negotiate(Requests.header(ctx, "Accept-Encoding")) != Compression.GZIP) {
            PlainResponse.sendBytes(ctx, status, contentType, body);
            return;
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(body.length / 4);
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(body);
        }
        ctx.header("Content-Encoding", "gzip");
        PlainResponse.sendBytes(ctx, status, contentType, compressed.toByteArray());
    }

    /**
     * Sets the ETag, and responds with 304 if it matches the request's {@code If-None-Match}. The ETag hashes the
     * page's data instead of its HTML, because the page script polls every few seconds and updates relative times
     * itself.
     *
     * @param timeDependent the page content that can change with time even if the state does not
     * @return true if a 304 response was sent
     */
    static boolean trySendNotModified(Context ctx, PageLayout layout, PageData data, List<?> timeDependent) {
        StateView view = data.stateView();
        long stateHash =
                Hash64.mix(view.position().comparableHash(), view.position().appliedIndex());
        long contextHash = Hash64.mix(
                Hash64.of(List.of(layout.notices(), layout.health(), data.refusedPushes(), timeDependent)
                        .toString()),
                layout.role().hashCode());
        contextHash = Hash64.mix(contextHash, String.valueOf(ctx.queryString()).hashCode());
        contextHash =
                Hash64.mix(contextHash, layout.nodeName().hashCode()); // the node may change behind a load balancer
        String etag = "W/\""
                + Long.toHexString(Hash64.mix(
                        stateHash, Hash64.mix(contextHash, layout.theme().hashCode()))) + "\"";
        ctx.header("ETag", etag);
        if (!etag.equals(ctx.header("If-None-Match"))) {
            return false;
        }
        PlainResponse.sendEmpty(ctx, 304);
        return true;
    }

    /** Answers for a job or group that this node lacks while it is not up to date, and which may well exist. */
    static void sendUnconfirmed(Context ctx, PageLayout layout, String noun) throws IOException {
        send(
                ctx,
                503,
                PageRenderer.renderNotFound(
                        layout,
                        "Not available yet",
                        "This node is not up to date, so it cannot determine whether this " + noun + " exists."));
    }
}
