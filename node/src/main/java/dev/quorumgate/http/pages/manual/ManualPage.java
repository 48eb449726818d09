package dev.quorumgate.http.pages.manual;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * A page of the bundled manual, rendered from Markdown to HTML.
 *
 * @param navigation the headings and links of the manual's index
 */
public record ManualPage(String title, String html, List<Section> navigation) {
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
    private static final HtmlRenderer RENDERER = HtmlRenderer.builder()
            .extensions(EXTENSIONS)
            .attributeProviderFactory(context -> ManualPage::adjustHtmlAttributes)
            .build();

    /** The markup that the page script expects after a code block, as in {@code copyable.jte}. */
    private static final String COPY_BUTTON =
            "<button type=\"button\" class=\"quiet\" data-script hidden data-copy>Copy</button>";

    /** A heading of the index, with the pages listed below it. */
    public record Section(String title, List<Entry> entries) {}

    /** A page in the navigation. */
    public record Entry(String title, String href, boolean isCurrent) {}

    public static ManualPage render(ManualFile file) throws IOException {
        Node document = parse(file);
        // The renderer escapes text, so only real tags match. The final newline would run a pasted command at once.
        String html = RENDERER.render(document)
                .replace("<pre ", "<div class=\"copyable\"><pre ")
                .replace("\n</code></pre>", "</code></pre>" + COPY_BUTTON + "</div>");
        return new ManualPage(textOf(document.getFirstChild()), html, readNavigation(file));
    }

    /** Parses a page, and converts its links to web UI URLs. A link to a file that is not bundled becomes text. */
    private static Node parse(ManualFile file) throws IOException {
        Node document = PARSER.parse(new String(file.read(), StandardCharsets.UTF_8));
        document.accept(new AbstractVisitor() {
            @Override
            public void visit(Link link) {
                resolve(file, link.getDestination()).ifPresentOrElse(link::setDestination, () -> unwrap(link));
            }

            @Override
            public void visit(Image image) {
                resolve(file, image.getDestination()).ifPresentOrElse(image::setDestination, image::unlink);
            }
        });
        return document;
    }

    private static Optional<String> resolve(ManualFile page, String link) {
        URI target = URI.create(page.path()).resolve(link);
        if (target.isAbsolute()) {
            return Optional.of(link);
        }
        String fragment = target.getFragment() == null ? "" : "#" + target.getFragment();
        return ManualFile.find(target.getPath()).map(file -> file.href() + fragment);
    }

    private static void unwrap(Node node) {
        while (node.getFirstChild() != null) {
            node.insertBefore(node.getFirstChild());
        }
        node.unlink();
    }

    private static List<Section> readNavigation(ManualFile current) throws IOException {
        List<Section> sections = new ArrayList<>();
        parse(ManualFile.find(ManualFile.INDEX_PATH).orElseThrow()).accept(new AbstractVisitor() {
            @Override
            public void visit(Heading heading) {
                sections.add(new Section(textOf(heading), new ArrayList<>()));
            }

            @Override
            public void visit(Link link) {
                String href = link.getDestination();
                sections.get(sections.size() - 1)
                        .entries()
                        .add(new Entry(textOf(link), href, href.equals(current.href())));
            }
        });
        sections.removeIf(section -> section.entries().isEmpty());
        return sections;
    }

    private static String textOf(Node node) {
        StringBuilder content = new StringBuilder();
        node.accept(new AbstractVisitor() {
            @Override
            public void visit(Text text) {
                content.append(text.getLiteral());
            }
        });
        return content.toString();
    }

    private static void adjustHtmlAttributes(Node node, String tag, Map<String, String> attributes) {
        if (tag.equals("pre") || tag.equals("table")) {
            attributes.put("tabindex", "0"); // allows scrolling with the keyboard
        }
    }
}
