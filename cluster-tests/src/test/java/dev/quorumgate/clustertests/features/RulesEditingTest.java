package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: an operator cannot accidentally lose permissions, totals or edits, and unattended scripts are never prompted.
 *
 * <p>Method: the CLI runs in a pseudo-terminal, with a shell command as its editor.
 */
@ClusterTest
class RulesEditingTest {
    private static final String ACCESS = "access: [{user: '*', may: [push, scrape]}] # a comment\n";
    private static final String TOTALS = "rules: [{match: '{job=\"shop\"}', aggregate: true, max_groups: 7}]\n";
    private static final String ORIGINAL = ACCESS + TOTALS;
    private static final String EDITED = ORIGINAL.replace('7', '8');
    private static final String QUESTION = "[y/N]";

    @SuppressWarnings("NullAway.Init") // set before each use, by JUnit
    private static Cli cli;

    @TempDir
    Path directory;

    @BeforeAll
    static void start(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        cli = cluster.cli();
        cluster.leader().gateway().push("/job/shop", "orders_total 683\n");
    }

    @BeforeEach
    void resetRules() throws Exception {
        cli.applyRules(ORIGINAL);
    }

    @Test
    void editReopensAnInvalidDocumentAndShowsTheChangeBeforeApplyingIt() throws Exception {
        Cli.Result result = edit("sed -i 's/eight/8/; s/7/eight/'", "\ny\n");

        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(result.out())
                .containsSubsequence(".yml:2:", "Edit again?", "+rules:", "MAX GROUPS", "Apply these rules?")
                .doesNotContain("saved in");
        assertThat(rules()).isEqualTo(EDITED);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sed -i s/7/8/                           | 6   | 8
            sed -i s/7/eight/                       | 2   | eight
            sed -i s/7/8/ "$1"; false               | 1   | 8
            sed -i s/7/8/ "$1"; kill $PPID; tail --pid=$PPID -f | 143 | 8
            kill $PPID; tail --pid=$PPID -f                     | 143 | 7
            """)
    void editKeepsTextThatWasNotApplied(String editor, int exitCode, String limit) throws Exception {
        Cli.Result result = edit(editor, "n\nn\n");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        assertThat(savedFile(result)).hasContent(ORIGINAL.replace("7", limit));
        assertThat(rules()).isEqualTo(ORIGINAL);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"true, 0, not modified", "no-such-editor, 1, set VISUAL or EDITOR"})
    void editKeepsNoUnmodifiedFile(String editor, int exitCode, String message) throws Exception {
        Cli.Result result = edit("echo \"opening $1\"; " + editor, "");

        assertThat(result.exitCode()).isEqualTo(exitCode);
        assertThat(result.out()).contains(message);
        assertThat(fileAfter("opening ", result)).doesNotExist();
    }

    @Tag("long")
    @Test
    void editWithYesAsksNothingAfterAnError() throws Exception {
        Cli.Result result = cli.with("EDITOR", "sed -i s/7/eight/").runInTerminal("quorumgate rules edit --yes", "n\n");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(2);
        assertThat(result.out()).contains("saved in").doesNotContain("Edit again?");
    }

    @Tag("long")
    @Test
    void editDetectsAConcurrentChange() throws Exception {
        // Exported functions do not survive sh, so the editor starts the second command from a file.
        Cli.Result result = cli.with("OTHER", ORIGINAL + "# by a colleague\n")
                .with("EDITOR", "printf %s \"$OTHER\" | bash ./cli rules apply -; sed -i s/7/8/")
                .runInTerminal(
                        "cd " + directory
                                + "; (declare -f quorumgate; echo 'quorumgate \"$@\"') >cli; quorumgate rules edit",
                        "");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out()).contains("someone else has changed the rules");
        assertThat(savedFile(result)).hasContent(EDITED);
        assertThat(rules()).isEqualTo(ORIGINAL + "# by a colleague\n");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"edit", "apply totals.yml"})
    void aChangeDuringTheQuestionIsNotOverwritten(String command) throws Exception {
        Files.writeString(directory.resolve("totals.yml"), TOTALS);
        Files.writeString(directory.resolve("other.yml"), EDITED);
        // The user of the inner terminal confirms only after the prompt and a concurrent change.
        String user = "grep -qm1 warning <(tail -f log); quorumgate rules apply other.yml >/dev/null; echo y";

        Cli.Result result = cli.with("EDITOR", "cp totals.yml")
                .runInTerminal(
                        "cd %s; touch log; export -f quorumgate; (%s) | script -qfec 'quorumgate rules %s' log"
                                .formatted(directory, user, command),
                        "");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out()).contains(QUESTION).containsAnyOf("someone else", "not at version");
        assertThat(rules()).isEqualTo(EDITED);
    }

    @Tag("long")
    @Test
    void anUnattendedEditNeedsYesOnlyForARiskyChange() throws Exception {
        Cli removingAccess = cli.with("EDITOR", "sed -i /access/d");
        assertThat(removingAccess.run("rules", "edit").exitCode()).isEqualTo(6);

        Cli.Result harmless = cli.with("EDITOR", "sed -i s/7/8/").require("rules", "edit", "-o", "json");
        assertThat(harmless.json().get("applied").getAsBoolean()).isTrue();
        assertThat(rules()).isEqualTo(EDITED);

        removingAccess.require("rules", "edit", "--yes");
        assertThat(rules()).doesNotContain("access");
    }

    @Test
    void applyAsksEvenIfTheRulesComeFromAPipe() throws Exception {
        Cli.Result result = apply("rules: []\n", "cat $FILE | quorumgate rules apply -", "\n");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out()).contains("remove the access section and stop aggregating the totals of 1 group.");
        assertThat(rules()).isEqualTo(ORIGINAL);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {ACCESS, TOTALS})
    void applyMakesARiskyChangeOnceItIsConfirmed(String text) throws Exception {
        Cli.Result result = apply(text, "quorumgate rules apply $FILE", "yes\n");

        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(result.out()).contains(QUESTION);
        assertThat(rules()).isEqualTo(text);
    }

    @Tag("long")
    @Test
    void applyDoesNotAskAboutAHarmlessChange() throws Exception {
        assertThat(apply(EDITED, "quorumgate rules apply $FILE", "").out()).doesNotContain(QUESTION);
        assertThat(rules()).isEqualTo(EDITED);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {"%s --yes", "CI=true %s", "%s </dev/null", "%s | cat", "%s 2>/dev/null", "set -m; %s & wait $!"})
    void applyDoesNotAskAScript(String line) throws Exception {
        Cli.Result result = apply("rules: []\n", line.formatted("quorumgate rules apply $FILE"), "");

        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(rules()).isEqualTo("rules: []\n");
    }

    private static Cli.Result edit(String editor, String typed) throws Exception {
        return cli.with("EDITOR", editor).runInTerminal("quorumgate rules edit", typed);
    }

    private Cli.Result apply(String text, String line, String typed) throws Exception {
        return cli.with(
                        "FILE",
                        Files.writeString(directory.resolve("rules.yml"), text).toString())
                .runInTerminal(line, typed);
    }

    private static String rules() throws Exception {
        return cli.require("rules", "get").out();
    }

    private static Path savedFile(Cli.Result result) {
        return fileAfter("saved in ", result);
    }

    private static Path fileAfter(String words, Cli.Result result) {
        Matcher file = Pattern.compile(words + "(\\S+)").matcher(result.out());
        assertThat(file.find()).as("%s", result).isTrue();
        return Path.of(file.group(1));
    }
}
