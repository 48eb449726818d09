package dev.quorumgate.http.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies the manual as a node serves it at {@code /docs}: its links, files, navigation and former URLs. */
class ManualTest extends SharedServer {
    private static final Path ROOT = Path.of("..");
    private static final String INDEX = "docs/README.md";
    private static final String DEVELOPER_PAGES = "docs/(internals/.*|architecture.md|CONTRIBUTING.md)";
    private static final String SERVED_LINK = "(?:href|src)=\"docs\\?page=([^\"]+)\"";

    private final Map<String, String> responses = new HashMap<>();

    @Test
    void everyLinkLeadsToItsFileAndHeading() throws IOException {
        List<String> pages = new ArrayList<>(List.of("README.md", "docker/README.md"));
        pages.addAll(listFiles("docs", "\\.md"));
        for (String page : pages) {
            for (String link : findAll(SERVED_LINK, fetch(page))) {
                assertLinkWorks(page, link);
            }
        }
        assertThat(responses).containsKeys("docs/images/cluster.svg", "docker/monitoring/alerts.yml");
    }

    @Test
    void userPagesKeepAllTheirLinks() throws IOException {
        for (String page : listUserPages()) {
            assertThat(findAll("<(a href|img src)=", extractArticle(page)))
                    .as(page)
                    .hasSameSizeAs(findAll("]\\((\\S+?)\\)", Files.readString(ROOT.resolve(page))));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node/src/main", "docker"})
    void messagesAndDeploymentFilesNameExistingPages(String directory) throws IOException {
        for (String file : listFiles(directory, "\\.(java|jte|ya?ml|json|tpl|txt|service|conf)")) {
            for (String link : findAll("(docs/[\\w/-]+\\.md(#[\\w-]+)?)", Files.readString(ROOT.resolve(file)))) {
                assertThat(ROOT.resolve(link.split("#", 2)[0])).as(file).exists();
                assertLinkWorks(file, link);
            }
        }
        assertThat(responses).isNotEmpty();
    }

    @Test
    void navigationMatchesIndexAndListsAllUserPages() throws IOException {
        String navigation = findAll("(?s)<nav aria-label=\"Manual\">(.*?)</nav>", fetch("docs/jobs.md"))
                .get(0);

        assertThat(navigation).containsSubsequence(">Guide<", "aria-current=\"page\">Monitor jobs<", ">Reference<");
        assertThat(findAll(SERVED_LINK, navigation))
                .isEqualTo(findAll(SERVED_LINK, extractArticle(INDEX)))
                .containsExactlyInAnyOrderElementsOf(listUserPages().stream()
                        .filter(page -> !page.equals(INDEX) && !page.startsWith("docs/runbooks/Quorumgate"))
                        .toList());
    }

    @Test
    void everyCodeBlockHasCopyButton() throws IOException {
        String article = extractArticle("docs/jobs.md");

        assertThat(findAll("</pre><button [^>]*(data-copy)", article))
                .isNotEmpty()
                .hasSameSizeAs(findAll("(<pre)", article));
    }

    @ParameterizedTest
    @CsvSource({
        "docker/monitoring/alerts.yml, text/plain",
        "docker/haproxy.cfg, text/plain",
        "docs/images/cluster.svg, image/svg+xml"
    })
    void servesLinkedFilesUnchanged(String path, String contentType) throws IOException {
        Reply reply = server.get("/docs?page=" + path);

        assertThat(reply.body()).isEqualTo(Files.readAllBytes(ROOT.resolve(path)));
        assertThat(reply.header("Content-Type")).startsWith(contentType);
        assertThat(reply.header("Content-Disposition"))
                .endsWith("filename=" + Path.of(path).getFileName());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../openapi.json",
                "page.js",
                "docs/images",
                "docker/runbooks/Unknown.md",
                "docker/runbooks/",
                "docker/runbooks/../jobs.md",
                "docker/OPERATING.md.md"
            })
    void returns404ForOtherPaths(String path) throws IOException {
        assertThat(server.get("/docs?page=" + path).status()).isEqualTo(404);
    }

    private void assertLinkWorks(String source, String link) throws IOException {
        String[] parts = link.split("#", 2);
        String target = fetch(parts[0]);
        if (parts.length == 2) {
            assertThat(findAll("<h\\d id=\"(.*?)\"", target))
                    .as("%s in %s", link, source)
                    .contains(parts[1]);
        }
    }

    private String fetch(String path) throws IOException {
        String text = responses.get(path);
        if (text == null) {
            Reply reply = server.get("/docs?page=" + path);
            text = reply.text();
            assertThat(reply.status()).as(path).isEqualTo(200);
            assertThat(text).as("tables in %s are rendered", path).doesNotContain("| --- |");
            responses.put(path, text);
        }
        return text;
    }

    private String extractArticle(String page) throws IOException {
        return findAll("(?s)<article(.*)</article>", fetch(page)).get(0);
    }

    private static List<String> listUserPages() throws IOException {
        return listFiles("docs", "\\.md").stream()
                .filter(page -> !page.matches(DEVELOPER_PAGES))
                .toList();
    }

    private static List<String> listFiles(String directory, String suffixPattern) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
            return files.map(file -> ROOT.relativize(file).toString())
                    .filter(Pattern.compile(suffixPattern + "$").asPredicate())
                    .toList();
        }
    }

    /** Returns capture group 1 of each match. */
    private static List<String> findAll(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
