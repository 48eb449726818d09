package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Goal: tab completion works in each shell that {@code quorumgate completion} supports.
 *
 * <p>Method: the shell itself loads the script and lists its completions. zsh only does that in a terminal, so the test
 * provides one.
 */
@ClusterTest
class CompletionTest {
    private static final String BASH = """
            source "$SCRIPT"
            compopt() { :; } # only while a person types
            COMP_WORDS=(quorumgate "$@")
            COMP_CWORD=$#
            complete=($(complete -p quorumgate))
            for ((i = 0; i < ${#complete[@]}; i++)); do [[ ${complete[i]} != -F ]] || function=${complete[i + 1]}; done
            "$function"
            printf '%s\\n' "${COMPREPLY[@]}"
            """;

    /** A zsh script that types a line and a tab into a pseudo-terminal, and reads until the expected text appears. */
    private static final String ZSH = """
            zmodload zsh/zpty
            zpty -b shell "TERM=dumb ZSH_DISABLE_COMPFIX=true zsh -f -i"
            zpty -w shell "PS1='ready> '; source ${(q)SCRIPT}"
            zpty -w shell "echo loaded-\\$((6 * 7))"
            zpty -r -m shell seen "*loaded-42*"
            zpty -w -n shell "$1"$'\\t'
            zpty -r -m shell seen "*$2*"
            print -r -- "$seen"
            """;

    @Test
    void bashCompletesCommandsAndFlags(TestRun run) throws Exception {
        Path script = writeCompletionScript(run, "bash");

        assertThat(completeInBash(script, "")).contains("status", "member", "import", "doctor", "backup");
        assertThat(completeInBash(script, "se")).containsExactly("serve");
        assertThat(completeInBash(script, "serve", "--cluster.j")).containsExactly("--cluster.join");
        assertThat(completeInBash(script, "sta")).containsExactly("status");
        assertThat(completeInBash(script, "backup", ""))
                .containsExactlyInAnyOrder("save", "inspect", "verify", "restore", "rewind");
        assertThat(completeInBash(script, "import", "--dry")).containsExactly("--dry-run");
        assertThat(completeInBash(script, "status", "--output", "j")).containsExactly("json");
        assertThat(completeInBash(script, "completion", "f")).containsExactly("fish");
    }

    @Test
    void fishCompletesSameCommandsAndFlagsAsBash(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("fish"), "skipped: the program 'fish' is missing");
        Path script = writeCompletionScript(run, "fish");

        assertThat(completeInFish(script, "quorumgate "))
                .containsExactlyInAnyOrderElementsOf(completeInBash(writeCompletionScript(run, "bash"), "").stream()
                        .filter(word -> !word.startsWith("-"))
                        .toList());
        assertThat(completeInFish(script, "quorumgate backup "))
                .containsExactlyInAnyOrder("save", "inspect", "verify", "restore", "rewind");
        assertThat(completeInFish(script, "quorumgate serve --cluster.j")).containsExactly("--cluster.join");
        assertThat(completeInFish(script, "quorumgate import --dry")).containsExactly("--dry-run");
        assertThat(completeInFish(script, "quorumgate status --output j")).containsExactly("json");
        assertThat(completeInFish(script, "quorumgate completion f")).containsExactly("fish");
        assertThat(completeInFish(script, "quorumgate push quorumgate.f")).containsExactly("quorumgate.fish");
    }

    @Test
    void zshCompletesCommandsAndFlags(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("zsh"), "skipped: the program 'zsh' is missing");
        Path script = writeCompletionScript(run, "zsh");

        assertThat(completesInZsh(script, "quorumgate sta", "quorumgate status"))
                .isTrue();
        assertThat(completesInZsh(script, "quorumgate backup ins", "quorumgate backup inspect"))
                .isTrue();
        assertThat(completesInZsh(script, "quorumgate import --dry", "quorumgate import --dry-run"))
                .isTrue();
    }

    private static Path writeCompletionScript(TestRun run, String shell) throws Exception {
        String text = Cli.of(run, List.of()).runChecked("completion", shell).out();
        return Files.writeString(run.directory("scripts").resolve("quorumgate." + shell), text);
    }

    private static List<String> completeInBash(Path script, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", "--norc", "-c", BASH, "bash"));
        command.addAll(List.of(words));
        return runAndReadLines(command, script);
    }

    private static List<String> completeInFish(Path script, String line) throws Exception {
        return runAndReadLines(
                        List.of(
                                "fish",
                                "--no-config",
                                "-c",
                                "source $SCRIPT; cd (dirname $SCRIPT); complete -C '" + line + "'"),
                        script)
                .stream()
                .map(word -> word.split("\t", 2)[0])
                .toList();
    }

    private static boolean completesInZsh(Path script, String typed, String expected) throws Exception {
        Shell.Result result = Shell.run(
                List.of("timeout", "60", "zsh", "-f", "-c", ZSH, "zsh", typed, expected),
                Map.of("SCRIPT", script.toString()),
                "");
        return result.succeeded() && result.output().contains(expected);
    }

    private static List<String> runAndReadLines(List<String> command, Path script) throws Exception {
        Shell.Result result = Shell.run(command, Map.of("SCRIPT", script.toString(), "HOME", "/nonexistent"), "");
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output()
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
