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
@Tag("long")
class RulesEditingTest {
    private static final String ACCESS = "access: [{user: '*', may: [push, scrape]}] # a comment\n";
    private static final String TOTALS = "rules: [{match: '{job=\"shop\"}', aggregate: true, max_groups: 7}]\n";
    private static final String ORIGINAL = ACCESS + TOTALS;
    private static final String EDITED = ORIGINAL.replace('7', '8');
    private static final String PROMPT = "[y/N]";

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
    void editReopensInvalidDocumentAndShowsDiffBeforeApplying() throws Exception {
        Cli.Result result = editInTerminal("sed -i 's/eight/8/; s/7/eight/'", "\ny\n");

        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(result.out())
                .containsSubsequence(".yml:2:", "Edit again?", "+rules:", "MAX GROUPS", "Apply these rules?")
                .doesNotContain("saved in");
        assertThat(fetchRules()).isEqualTo(EDITED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sed -i s/7/8/                           | 6   | 8
            sed -i s/7/eight/                       | 2   | eight
            sed -i s/7/8/ "$1"; false               | 1   | 8
            sed -i s/7/8/ "$1"; kill $PPID; tail --pid=$PPID -f | 143 | 8
            kill $PPID; tail --pid=$PPID -f                     | 143 | 7
            """)
    void editSavesUnappliedDraft(String editor, int exitCode, String limit) throws Exception {
        Cli.Result result = editInTerminal(editor, "n\nn\n");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        assertThat(savedFile(result)).hasContent(ORIGINAL.replace("7", limit));
        assertThat(fetchRules()).isEqualTo(ORIGINAL);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, not modified", "no-such-editor, 1, set VISUAL or EDITOR"})
    void editDeletesUnmodifiedDraft(String editor, int exitCode, String message) throws Exception {
        Cli.Result result = editInTerminal("echo \"opening $1\"; " + editor, "");

        assertThat(result.exitCode()).isEqualTo(exitCode);
        assertThat(result.out()).contains(message);
        assertThat(parsePathAfter("opening ", result)).doesNotExist();
    }

    @Test
    void editWithYesFlagDoesNotPromptAfterError() throws Exception {
        Cli.Result result =
                cli.withEnv("EDITOR", "sed -i s/7/eight/").runInTerminal("quorumgate rules edit --yes", "n\n");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(2);
        assertThat(result.out()).contains("saved in").doesNotContain("Edit again?");
    }

    @Test
    void editDetectsConcurrentChange() throws Exception {
        // Exported functions do not survive sh, so the editor starts the second command from a file.
        Cli.Result result = cli.withEnv("OTHER", ORIGINAL + "# by a colleague\n")
                .withEnv("EDITOR", "printf %s \"$OTHER\" | bash ./cli rules apply -; sed -i s/7/8/")
                .runInTerminal(
                        "cd " + directory
                                + "; (declare -f quorumgate; echo 'quorumgate \"$@\"') >cli; quorumgate rules edit",
                        "");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out()).contains("someone else has changed the rules");
        assertThat(savedFile(result)).hasContent(EDITED);
        assertThat(fetchRules()).isEqualTo(ORIGINAL + "# by a colleague\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"edit", "apply totals.yml"})
    void concurrentChangeDuringPromptIsNotOverwritten(String command) throws Exception {
        Files.writeString(directory.resolve("totals.yml"), TOTALS);
        Files.writeString(directory.resolve("other.yml"), EDITED);
        // The user of the inner terminal confirms only after the prompt and a concurrent change.
        String user = "grep -qm1 warning <(tail -f log); quorumgate rules apply other.yml >/dev/null; echo y";

        Cli.Result result = cli.withEnv("EDITOR", "cp totals.yml")
                .runInTerminal(
                        "cd %s; touch log; export -f quorumgate; (%s) | script -qfec 'quorumgate rules %s' log"
                                .formatted(directory, user, command),
                        "");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out()).contains(PROMPT).containsAnyOf("someone else", "not at version");
        assertThat(fetchRules()).isEqualTo(EDITED);
    }

    @Test
    void unattendedEditNeedsYesFlagOnlyForRiskyChange() throws Exception {
        Cli removingAccess = cli.withEnv("EDITOR", "sed -i /access/d");
        assertThat(removingAccess.run("rules", "edit").exitCode()).isEqualTo(6);

        Cli.Result harmless = cli.withEnv("EDITOR", "sed -i s/7/8/").runChecked("rules", "edit", "-o", "json");
        assertThat(harmless.json().get("applied").getAsBoolean()).isTrue();
        assertThat(fetchRules()).isEqualTo(EDITED);

        removingAccess.runChecked("rules", "edit", "--yes");
        assertThat(fetchRules()).doesNotContain("access");
    }

    @Test
    void applyPromptsEvenIfRulesArePiped() throws Exception {
        Cli.Result result = applyInTerminal("rules: []\n", "cat $FILE | quorumgate rules apply -", "\n");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out())
                .contains(
                        "omit the access section, the aggregation rule for",
                        "and stop aggregating the totals of 1 group.");
        assertThat(fetchRules()).isEqualTo(ORIGINAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {ACCESS, TOTALS})
    void appliesRiskyChangeAfterConfirmation(String text) throws Exception {
        Cli.Result result = applyInTerminal(text, "quorumgate rules apply $FILE", "yes\n");

        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(result.out()).contains(PROMPT);
        assertThat(fetchRules()).isEqualTo(text);
    }

    @Test
    void applyDoesNotPromptForHarmlessChange() throws Exception {
        assertThat(applyInTerminal(EDITED, "quorumgate rules apply $FILE", "").out())
                .doesNotContain(PROMPT);
        assertThat(fetchRules()).isEqualTo(EDITED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%s --yes", "CI=true %s", "%s </dev/null", "%s | cat", "%s 2>/dev/null", "set -m; %s & wait $!"})
    void applyDoesNotPromptWhenNonInteractive(String line) throws Exception {
        String explicit = ACCESS + "rules: [{match: '{}', aggregate: false}]\n";
        Cli.Result result = applyInTerminal(explicit, line.formatted("quorumgate rules apply $FILE"), "");

        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(fetchRules()).isEqualTo(explicit);
    }

    private static Cli.Result editInTerminal(String editor, String input) throws Exception {
        return cli.withEnv("EDITOR", editor).runInTerminal("quorumgate rules edit", input);
    }

    private Cli.Result applyInTerminal(String text, String line, String input) throws Exception {
        return cli.withEnv(
                        "FILE",
                        Files.writeString(directory.resolve("rules.yml"), text).toString())
                .runInTerminal(line, input);
    }

    private static String fetchRules() throws Exception {
        return cli.runChecked("rules", "get").out();
    }

    private static Path savedFile(Cli.Result result) {
        return parsePathAfter("saved in ", result);
    }

    private static Path parsePathAfter(String prefix, Cli.Result result) {
        Matcher file = Pattern.compile(prefix + "(\\S+)").matcher(result.out());
        assertThat(file.find()).as("%s", result).isTrue();
        return Path.of(file.group(1));
    }
}
