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

/** A page of the documentation that is built into the program, as HTML. */
public record ManualPage(String html) {
    public static final String FIRST = "docs/README.md";

    /** A path in the repository. It cannot leave the directory of the pages. */
    private static final Pattern NAME = Pattern.compile("([\\w-]+/){0,2}[\\w-]+\\.md");

    /** Earlier releases had these pages at other paths, and alerts that operators have installed still link to them. */
    private static final Map<String, String> MOVED = Map.of(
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
            .attributeProviderFactory(context -> ManualPage::adjust)
            .build();

    /** Returns the page that has or had this path in the repository; empty if the program does not have it. */
    public static Optional<ManualPage> of(String path) throws IOException {
        String name = currentName(path);
        Optional<URL> file = find(name);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = file.get().openStream()) {
            Node document = PARSER.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            document.accept(new AbstractVisitor() {
                @Override
                public void visit(Link link) {
                    link.setDestination(destination(URI.create(name), link.getDestination()));
                }

                @Override
                public void visit(Image image) {
                    image.unlink(); // pictures are not built in
                }
            });
            return Optional.of(new ManualPage(RENDERER.render(document)));
        }
    }

    private static String currentName(String path) {
        return MOVED.entrySet().stream()
                .filter(move -> path.startsWith(move.getKey()))
                .map(move -> move.getValue() + path.substring(move.getKey().length()))
                .findFirst()
                .orElse(path)
                .replace("QuorumgateGroupOld", "QuorumgateJobOverdue")
                .replace("QuorumgateGroupFails", "QuorumgateJobFailing");
    }

    private static Optional<URL> find(String name) {
        return NAME.matcher(name).matches()
                ? Optional.ofNullable(ManualPage.class.getResource("/page/" + name))
                : Optional.empty();
    }

    /** Returns an empty text for a file that only the repository has. */
    private static String destination(URI page, String link) {
        URI target = page.resolve(link);
        if (target.isAbsolute()) {
            return link;
        }
        String fragment = target.getFragment() == null ? "" : "#" + target.getFragment();
        return find(target.getPath()).isPresent() ? "docs?page=" + target.getPath() + fragment : "";
    }

    private static void adjust(Node node, String tag, Map<String, String> attributes) {
        attributes.remove("href", "");
        if (tag.equals("pre") || tag.equals("table")) {
            attributes.put("tabindex", "0"); // they may scroll, also with the keyboard
        }
    }
}
