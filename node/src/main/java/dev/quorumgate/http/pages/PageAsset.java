package dev.quorumgate.http.pages;

import com.google.common.hash.Hashing;
import dev.quorumgate.http.server.PlainResponse;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Serves a static file of the web UI. Browsers must revalidate it on every use, because nodes of different versions may
 * share one URL.
 */
public final class PageAsset implements Handler {
    private static final Map<String, String> CONTENT_TYPES = Map.of(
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
            PlainResponse.PLAIN_TEXT);

    private final byte[] content;
    private final String contentType;
    private final String etag;

    private PageAsset(String name, String contentType) {
        try (InputStream in = PageAsset.class.getResourceAsStream("/page/" + name)) {
            if (in == null) {
                throw new IllegalStateException("/page/" + name + " is missing from the JAR file");
            }
            this.content = in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name, e);
        }
        this.contentType = contentType;
        this.etag = "\"" + hashContent(content) + "\"";
    }

    /** Loads all static files from the classpath, keyed by file name. */
    public static SortedMap<String, PageAsset> loadAll() {
        SortedMap<String, PageAsset> assets = new TreeMap<>();
        CONTENT_TYPES.forEach((name, contentType) -> assets.put(name, new PageAsset(name, contentType)));
        return assets;
    }

    /** Loads the shell script that runs a job and reports it. */
    public static PageAsset loadWrapper() {
        return new PageAsset("docker/package/quorumgate-run", PlainResponse.PLAIN_TEXT);
    }

    @Override
    public void handle(Context ctx) throws IOException {
        ctx.header("ETag", etag);
        ctx.header("Cache-Control", "no-cache");
        ctx.header("X-Content-Type-Options", "nosniff");
        if (etag.equals(ctx.header("If-None-Match"))) {
            PlainResponse.sendEmpty(ctx, 304);
        } else {
            PageResponse.sendCompressed(ctx, 200, contentType, content);
        }
    }

    private static String hashContent(byte[] content) {
        return Hashing.sha256().hashBytes(content).toString().substring(0, 16);
    }
}
