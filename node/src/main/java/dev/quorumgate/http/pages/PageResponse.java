package dev.quorumgate.http.pages;

import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.PageLayout;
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

/** Responds with HTML. A content security policy allows the browser to load files of this node only. */
final class PageResponse {
    private static final int COMPRESSED_MIN = 1400;

    /** Configured headers take precedence. */
    private static final Map<String, String> HEADERS = Map.of(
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
        HttpServletResponse response = ctx.res();
        HEADERS.forEach((name, value) -> {
            if (!response.containsHeader(name)) {
                response.setHeader(name, value);
            }
        });
        sendCompressed(ctx, status, "text/html; charset=utf-8", html);
    }

    /** Sends a body, compressed if the client accepts that. */
    static void sendCompressed(Context ctx, int status, String type, byte[] body) throws IOException {
        ctx.header("Vary", "Accept-Encoding");
        if (body.length < COMPRESSED_MIN
                || AcceptEncoding.preferred(Requests.header(ctx, "Accept-Encoding")) != Compression.GZIP) {
            PlainResponse.bytes(ctx, status, type, body);
            return;
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(body.length / 4);
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(body);
        }
        ctx.header("Content-Encoding", "gzip");
        PlainResponse.bytes(ctx, status, type, compressed.toByteArray());
    }

    /**
     * Answers with 304 if the client has this page already. The tag is a hash of what the page is made from. The script asks every few
     * seconds, and updates relative times by itself.
     *
     * @param timed the parts of the page that change with time alone
     */
    static boolean isKnown(Context ctx, PageLayout frame, PageData data, List<?> timed) {
        StateView view = data.groups();
        long state =
                Hash64.mix(view.position().comparableHash(), view.position().appliedIndex());
        long around = Hash64.mix(
                Hash64.of(List.of(frame.notices(), frame.health(), data.refused(), timed)
                        .toString()),
                frame.role().hashCode());
        around = Hash64.mix(around, String.valueOf(ctx.queryString()).hashCode());
        around = Hash64.mix(
                around, frame.node().hashCode()); // behind a load balancer, the page names the node that has answered
        String tag = "W/\""
                + Long.toHexString(
                        Hash64.mix(state, Hash64.mix(around, frame.theme().hashCode()))) + "\"";
        ctx.header("ETag", tag);
        if (!tag.equals(ctx.header("If-None-Match"))) {
            return false;
        }
        PlainResponse.empty(ctx, 304);
        return true;
    }
}
