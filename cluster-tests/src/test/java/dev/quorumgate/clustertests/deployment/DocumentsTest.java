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
 * Goal: the documentation has no broken links and no invalid commands.
 *
 * <p>Method: resolve every Markdown link to a repository file, including its heading anchor as GitHub generates it.
 * Check each CLI command in the manual, the runbooks and the operator's guide against its {@code --help} output.
 */
@ClusterTest
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]*]\\(([^)\\s]+)\\)");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\\n]*`");
    /**
     * Matches a documented {@code quorumgate} command line, except for {@code serve}, {@code help} and the launcher's
     * {@code prepare}.
     */
    private static final Pattern COMMAND =
            Pattern.compile("(?:^ {4}|`)(?:sudo )?quorumgate ((?!serve|prepare|help)[a-z][^`\\n]*)", Pattern.MULTILINE);

    private static final Pattern REMOVED_FROM_PACKAGES = Pattern.compile("rm -r \\S*/docs/\\{(.*?)}");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
    private static final Set<String> IGNORED_DIRECTORIES = Set.of("target", ".git", "node_modules");

    @Test
    void hasNoBrokenLinks() throws IOException {
        List<Path> documents = findMarkdownFiles();

        assertThat(documents).hasSizeGreaterThan(10);
        assertThat(findBrokenLinks(documents)).isEmpty();
    }

    /**
     * Without a terminal, a remote sudo cannot prompt for a password. The test machines have passwordless sudo, so
     * running the commands would not reveal this.
     */
    @Test
    void sshCommandsWithSudoAllocateTerminal() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path document : findMarkdownFiles()) {
            lines.addAll(Files.readAllLines(document));
        }

        assertThat(lines)
                .filteredOn(line -> line.matches(" {4}.*\\bssh .*sudo .*"))
                .isNotEmpty()
                .allMatch(line -> line.contains("ssh -t "));
    }

    @Test
    void manualDoesNotLinkToPagesOmittedFromPackages() throws IOException {
        Path docs = Build.root().resolve("docs");
        Predicate<Path> isOmitted = readPackageExclusions(docs);
        List<Path> manual = findMarkdownFiles().stream()
                .filter(document -> document.startsWith(docs))
                .filter(isOmitted.negate())
                .toList();

        assertThat(manual).hasSizeGreaterThan(10).doesNotContain(docs.resolve("CONTRIBUTING.md"));
        for (Path page : manual) {
            assertThat(extractLocalLinks(page))
                    .as("links of %s", page)
                    .noneMatch(link -> isOmitted.test(resolveLinkTarget(page, link)));
        }
    }

    /**
     * Returns a predicate for the pages that packages omit. Reads the list from {@code scripts/package}, because
     * building a package is too slow for every test run.
     */
    private static Predicate<Path> readPackageExclusions(Path docs) throws IOException {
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
        for (Path document : findMarkdownFiles()) {
            if (Stream.of("docker", "docs")
                    .anyMatch(directory -> document.startsWith(Build.root().resolve(directory)))) {
                COMMAND.matcher(Files.readString(document).replace("\\\n", " "))
                        .results()
                        .map(command -> splitShellWords(command.group(1)))
                        .forEach(commands::add);
            }
        }
        Cli cli = Cli.of(run, List.of());

        assertThat(commands).hasSizeGreaterThan(20).contains(List.of("alarm", "list"));
        for (List<String> command : commands) {
            assertThat(findUsageErrors(cli, command)).as("%s", command).isEmpty();
        }
        assertThat(findUsageErrors(cli, List.of("alarm", "lists"))).isNotEmpty();
        assertThat(findUsageErrors(cli, List.of("alarms", "list"))).isNotEmpty();
        assertThat(findUsageErrors(cli, List.of("alarm", "list", "--of=n1"))).isNotEmpty();
    }

    /** Returns an error for each subcommand or flag in {@code command} that its {@code --help} output does not list. */
    private static List<String> findUsageErrors(Cli cli, List<String> command) throws Exception {
        Cli.Result help = cli.run(withHelpFlag(command));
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

    /**
     * Splits a shell command line into words, and drops a trailing comment. A shell variable used as a flag value is
     * replaced by a number.
     */
    private static List<String> splitShellWords(String line) {
        return WORD.matcher(line.replaceFirst("\\s+# .*", ""))
                .results()
                .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
                .map(word -> word.replaceFirst("=\"\\$\\w+\"$", "=1"))
                .toList();
    }

    private static String[] withHelpFlag(List<String> command) {
        return Stream.concat(command.stream(), Stream.of("--help")).toArray(String[]::new);
    }

    /** Returns the broken links in the given documents, each prefixed with its document's path. */
    static List<String> findBrokenLinks(List<Path> documents) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : documents) {
            for (String link : extractLocalLinks(document)) {
                if (!isValidLink(document, link)) {
                    broken.add(document + ": " + link);
                }
            }
        }
        return broken;
    }

    /** Returns a document's links to local files, ignoring link syntax inside code. */
    private static List<String> extractLocalLinks(Path document) throws IOException {
        return LINK.matcher(CODE.matcher(Files.readString(document)).replaceAll(""))
                .results()
                .map(link -> link.group(1))
                .filter(link -> !link.contains("://"))
                .toList();
    }

    /** Returns true if the link's target file exists and contains the link's heading anchor, if any. */
    private static boolean isValidLink(Path document, String link) throws IOException {
        Path target = resolveLinkTarget(document, link);
        int hash = link.indexOf('#');
        return Files.exists(target) && (hash < 0 || readHeadingAnchors(target).contains(link.substring(hash + 1)));
    }

    private static Path resolveLinkTarget(Path document, String link) {
        String file = link.split("#", 2)[0];
        return file.isEmpty() ? document : document.resolveSibling(file).normalize();
    }

    private static Set<String> readHeadingAnchors(Path document) throws IOException {
        try (Stream<String> lines = Files.lines(document)) {
            return lines.filter(line -> line.matches("#+ .*"))
                    .map(line -> line.replaceFirst("#+ ", "")
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N} _-]", "")
                            .replace(' ', '-'))
                    .collect(Collectors.toSet());
        }
    }

    private static List<Path> findMarkdownFiles() throws IOException {
        return Directories.listRecursively(Build.root()).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .filter(file -> {
                    String path = "/" + Build.root().relativize(file);
                    return IGNORED_DIRECTORIES.stream().noneMatch(directory -> path.contains("/" + directory + "/"));
                })
                .toList();
    }
}
