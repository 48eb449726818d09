package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: links in the documents have targets, and the commands in them are valid.
 *
 * <p>Method: each link of each Markdown file to a file in the repository, including the heading, as GitHub spells it. Each
 * command in the manual, the runbooks and the operator's guide is compared with the {@code --help} of its verb.
 */
@ClusterTest
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]*]\\(([^)\\s]+)\\)");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\\n]*`");
    /** Without what the launcher alone knows. */
    private static final Pattern COMMAND =
            Pattern.compile("(?:^ {4}|`)(?:sudo )?quorumgate ((?!serve|prepare|help)[a-z][^`\\n]*)", Pattern.MULTILINE);

    private static final Pattern REMOVED_FROM_PACKAGES = Pattern.compile("rm -r \\S*/docs/\\{(.*?)}");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
    private static final Set<String> NOT_OURS = Set.of("target", ".git", "node_modules");

    @Test
    void linksHaveTargets() throws IOException {
        List<Path> documents = documents();

        assertThat(documents).hasSizeGreaterThan(10);
        assertThat(brokenLinks(documents)).isEmpty();
    }

    /** The machines of the tests need no password, so they would not notice. */
    @Test
    void sudoOnAnotherMachineHasATerminalToAskForThePassword() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path document : documents()) {
            lines.addAll(Files.readAllLines(document));
        }

        assertThat(lines)
                .filteredOn(line -> line.matches(" {4}.*\\bssh .*sudo .*"))
                .isNotEmpty()
                .allMatch(line -> line.contains("ssh -t "));
    }

    @Test
    void theManualDoesNotLinkToPagesThatPackagesLeaveOut() throws IOException {
        Path docs = Build.root().resolve("docs");
        Predicate<Path> isLeftOut = leftOutOfPackages(docs);
        List<Path> manual = documents().stream()
                .filter(document -> document.startsWith(docs))
                .filter(isLeftOut.negate())
                .toList();

        assertThat(manual).hasSizeGreaterThan(10).doesNotContain(docs.resolve("CONTRIBUTING.md"));
        for (Path page : manual) {
            assertThat(links(page)).as("links of %s", page).noneMatch(link -> isLeftOut.test(target(page, link)));
        }
    }

    /** Reads the list from the script, because building a package takes too long for each run. */
    private static Predicate<Path> leftOutOfPackages(Path docs) throws IOException {
        Matcher removed =
                REMOVED_FROM_PACKAGES.matcher(Files.readString(Build.root().resolve("scripts/package")));
        assertThat(removed.find()).as("scripts/package removes pages from docs").isTrue();
        List<Path> paths =
                Stream.of(removed.group(1).split(",")).map(docs::resolve).toList();
        return file -> paths.stream().anyMatch(file::startsWith);
    }

    @Tag("long")
    @Test
    void documentedCommandsExist(TestRun run) throws Exception {
        Set<List<String>> commands = new LinkedHashSet<>();
        for (Path document : documents()) {
            if (Stream.of("docker", "docs")
                    .anyMatch(directory -> document.startsWith(Build.root().resolve(directory)))) {
                COMMAND.matcher(Files.readString(document).replace("\\\n", " "))
                        .results()
                        .map(command -> words(command.group(1)))
                        .forEach(commands::add);
            }
        }
        Cli cli = Cli.of(run, List.of());

        assertThat(commands).hasSizeGreaterThan(20).contains(List.of("alarm", "list"));
        for (List<String> command : commands) {
            assertThat(errors(cli, command)).as("%s", command).isEmpty();
        }
        assertThat(errors(cli, List.of("alarm", "lists"))).isNotEmpty();
        assertThat(errors(cli, List.of("alarms", "list"))).isNotEmpty();
        assertThat(errors(cli, List.of("alarm", "list", "--of=n1"))).isNotEmpty();
    }

    /** What the help of a verb does not know of a command. */
    private static List<String> errors(Cli cli, List<String> command) throws Exception {
        Cli.Result help = cli.run(withHelp(command));
        List<String> errors = new ArrayList<>();
        if (help.exitCode() != 0) {
            errors.add(help.toString());
        }
        if (help.out().lines().findFirst().orElse("").endsWith(" COMMAND")) {
            errors.add("it has no such verb");
        }
        for (String word : command) {
            String flag = word.split("=", 2)[0];
            if (flag.startsWith("--") && !help.out().matches("(?s).*" + Pattern.quote(flag) + "\\b.*")) {
                errors.add("it has no flag " + flag);
            }
        }
        return errors;
    }

    /** Of a line of shell, without its comment. A variable as the value of a flag stands for a number. */
    private static List<String> words(String line) {
        return WORD.matcher(line.replaceFirst("\\s+# .*", ""))
                .results()
                .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
                .map(word -> word.replaceFirst("=\"\\$\\w+\"$", "=1"))
                .toList();
    }

    private static String[] withHelp(List<String> command) {
        return Stream.concat(command.stream(), Stream.of("--help")).toArray(String[]::new);
    }

    /** Each with its document. */
    static List<String> brokenLinks(List<Path> documents) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : documents) {
            for (String link : links(document)) {
                if (!leadsSomewhere(document, link)) {
                    broken.add(document + ": " + link);
                }
            }
        }
        return broken;
    }

    /** Returns the links of a document to local files. What looks like a link in code is none. */
    private static List<String> links(Path document) throws IOException {
        return LINK.matcher(CODE.matcher(Files.readString(document)).replaceAll(""))
                .results()
                .map(link -> link.group(1))
                .filter(link -> !link.contains("://"))
                .toList();
    }

    /** Whether a link in a document leads to a file, and to a heading in it if it names one. */
    private static boolean leadsSomewhere(Path document, String link) throws IOException {
        Path target = target(document, link);
        int hash = link.indexOf('#');
        return Files.exists(target) && (hash < 0 || anchors(target).contains(link.substring(hash + 1)));
    }

    private static Path target(Path document, String link) {
        String file = link.split("#", 2)[0];
        return file.isEmpty() ? document : document.resolveSibling(file).normalize();
    }

    private static Set<String> anchors(Path document) throws IOException {
        try (Stream<String> lines = Files.lines(document)) {
            return lines.filter(line -> line.matches("#+ .*"))
                    .map(line -> line.replaceFirst("#+ ", "")
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N} _-]", "")
                            .replace(' ', '-'))
                    .collect(Collectors.toSet());
        }
    }

    private static List<Path> documents() throws IOException {
        return Directories.filesBelow(Build.root()).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .filter(file -> {
                    String path = "/" + Build.root().relativize(file);
                    return NOT_OURS.stream().noneMatch(directory -> path.contains("/" + directory + "/"));
                })
                .toList();
    }
}
