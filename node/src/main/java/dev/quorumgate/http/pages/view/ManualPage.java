package dev.quorumgate.http.pages.view;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** A page of the bundled manual, rendered from Markdown to HTML. */
public record ManualPage(String html) {
    public static final String INDEX_PATH = "docs/README.md";

    /**
     * Matches the repository path of a Markdown file. The pattern prevents path traversal out of the resource
     * directory.
     */
    private static final Pattern VALID_PATH = Pattern.compile("([\\w-]+/){0,2}[\\w-]+\\.md");

    /**
     * Maps the documentation paths of earlier releases to the current paths, because installed alert rules still link
     * to the old paths.
     */
    private static final Map<String, String> MOVED_PATHS = Map.of(
            "docker/OPERATING.md",
            "docs/operating.md",
            "docker/runbooks/",
            "docs/runbooks/",
            "docs/pushgateway.md",
            "docs/differences.md",
            "docs/simulation.md",
            "docs/schedules.md");

    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
    private static final HtmlRenderer RENDERER = HtmlRenderer.builder()
            .extensions(EXTENSIONS)
            .attributeProviderFactory(context -> ManualPage::adjustHtmlAttributes)
            .build();

    /** Renders the page with the given current or former repository path. Returns empty if the page is not bundled. */
    public static Optional<ManualPage> of(String path) throws IOException {
        String name = resolveMovedPath(path);
        Optional<URL> file = findResource(name);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = file.get().openStream()) {
            Node document = PARSER.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            document.accept(new AbstractVisitor() {
                @Override
                public void visit(Link link) {
                    link.setDestination(rewriteLink(URI.create(name), link.getDestination()));
                }

                @Override
                public void visit(Image image) {
                    image.unlink(); // images are not bundled
                }
            });
            return Optional.of(new ManualPage(RENDERER.render(document)));
        }
    }

    private static String resolveMovedPath(String path) {
        return MOVED_PATHS.entrySet().stream()
                .filter(move -> path.startsWith(move.getKey()))
                .map(move -> move.getValue() + path.substring(move.getKey().length()))
                .findFirst()
                .orElse(path)
                .replace("QuorumgateGroupOld", "QuorumgateJobOverdue")
                .replace("QuorumgateGroupFails", "QuorumgateJobFailing");
    }

    private static Optional<URL> findResource(String name) {
        return VALID_PATH.matcher(name).matches()
                ? Optional.ofNullable(ManualPage.class.getResource("/page/" + name))
                : Optional.empty();
    }

    /**
     * Converts a Markdown link target to a web UI URL. Returns an empty string if the target is a repository file that
     * is not bundled.
     */
    private static String rewriteLink(URI page, String link) {
        URI target = page.resolve(link);
        if (target.isAbsolute()) {
            return link;
        }
        String fragment = target.getFragment() == null ? "" : "#" + target.getFragment();
        return findResource(target.getPath()).isPresent() ? "docs?page=" + target.getPath() + fragment : "";
    }

    private static void adjustHtmlAttributes(Node node, String tag, Map<String, String> attributes) {
        attributes.remove("href", "");
        if (tag.equals("pre") || tag.equals("table")) {
            attributes.put("tabindex", "0"); // allows scrolling with the keyboard
        }
    }
}
