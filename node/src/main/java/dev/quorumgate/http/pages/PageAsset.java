package dev.quorumgate.http.pages;

import dev.quorumgate.common.text.Sha256;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A file that pages need. Browsers revalidate it each time, because nodes of two versions may be behind one address. */
final class PageAsset implements Route {
    private static final Map<String, String> TYPES = Map.of(
            "page.css",
            "text/css; charset=utf-8",
            "page.js",
            "text/javascript; charset=utf-8",
            "morph.js",
            "text/javascript; charset=utf-8",
            "dialog.js",
            "text/javascript; charset=utf-8",
            "icon.svg",
            "image/svg+xml",
            "README.md",
            Answer.PLAIN_TEXT);

    private final byte[] content;
    private final String type;
    private final String tag;

    private PageAsset(String name, String type) {
        try (InputStream in = PageAsset.class.getResourceAsStream("/page/" + name)) {
            if (in == null) {
                throw new IllegalStateException("/page/" + name + " is missing from the program file");
            }
            this.content = in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name, e);
        }
        this.type = type;
        this.tag = "\"" + digest(content) + "\"";
    }

    /** All files, by path below the prefix. */
    static Map<String, Resource> resources() {
        Map<String, Resource> resources = new TreeMap<>();
        TYPES.forEach((name, type) ->
                resources.put("/static/" + name, Resource.readable("static", new PageAsset(name, type))));
        return resources;
    }

    @Override
    public CompletableFuture<Void> handle(Exchange exchange, RequestPath path) throws IOException {
        exchange.setHeader("ETag", tag);
        exchange.setHeader("Cache-Control", "no-cache");
        exchange.setHeader("X-Content-Type-Options", "nosniff");
        if (tag.equals(exchange.headers().get("If-None-Match"))) {
            exchange.respond(304);
        } else {
            Answer.contentType(exchange, type);
            PageAnswer.sendCompressed(exchange, 200, content);
        }
        return DONE;
    }

    private static String digest(byte[] content) {
        return HexFormat.of().formatHex(Sha256.of(content), 0, 8);
    }
}
