package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.StandardStreams;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Goal: a command exits with 0 only if its output arrived, and waiting for a local process causes no timeout. */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CliStreamsTest {
    /**
     * Every command, in an order in which it has something to print. Those that need a second member, a stopped node or
     * a pod print their help, and {@code rules edit} needs an editor.
     */
    private static final List<String> COMMANDS = """
            push DIR/metrics --job=a
            import DIR/old.qgb --job=base
            job list
            job refused -o json
            job pause a --for=1h
            job resume a
            job retire a --dry-run
            group list
            group get --job=a
            group delete-series --job=a --match=m --dry-run
            group delete --match=job="a"
            group restore --since=10m
            rules apply DIR/rules
            rules diff DIR/rules
            rules get
            rules edit --help
            top
            wipe --cluster-id=ID --dry-run
            status
            health
            doctor --all
            alarm list -o json
            alarm clear -o json
            verify
            member list
            member add --help
            member promote --help
            member remove --help
            member replace --help
            leader show
            leader transfer n1
            leader step-down --help
            drain --help
            undrain n1
            backup save DIR/new.qgb
            backup inspect DIR/new.qgb
            backup verify DIR/new.qgb
            backup rewind --help
            backup restore --help
            snapshot create
            recover plan --help
            recover apply --help
            tls init --dir=DIR/tls
            tls node host1 --dir=DIR/tls
            tls operator ann --dir=DIR/tls
            tls renew --dir=DIR/tls
            tls list --dir=DIR/tls
            tls kubernetes --help
            completion bash
            version""".lines().toList();

    /** Pipelines whose other process takes longer than the timeout, and the last line that each prints. */
    private static final Map<String, String> SLOW_PIPELINES = Map.of(
            "{ sleep 17; echo m 7; } | quorumgate push - --job=slow | grep -c '^accepted *yes'", "1",
            "quorumgate group get --job=large | { read -r; sleep 17; grep -c ^rows; }", "6000",
            "quorumgate backup save - | { sleep 17; cat >slow.qgb; } && quorumgate backup verify slow.qgb | grep -c ^intact",
                    "1");

    private ClusterNode node;
    private Cli cli;
    private Path directory;

    @BeforeAll
    void startNode(TestRun run) throws Exception {
        node = run.cluster().startSingle("n1");
        directory = run.directory("files");
        cli = Cli.of(run, List.of(node.address().admin())).withEnv("DIR", directory.toString());
        Random random = new Random(1); // incompressible, so that the backup exceeds a pipe's buffer
        Nodes.push(
                node,
                "/job/large",
                IntStream.range(0, 6000)
                        .mapToObj(i ->
                                "rows{table=\"" + random.nextLong() + random.nextLong() + random.nextLong() + "\"} 1\n")
                        .collect(Collectors.joining()));
    }

    @Test
    void tableHasEveryCommand() {
        assertThat(leafCommands(dev.quorumgate.admin.cli.Cli.buildCommandTree()))
                .allMatch(name ->
                        COMMANDS.stream().anyMatch(line -> ("quorumgate " + line + " ").startsWith(name + " ")));
    }

    private static Stream<String> leafCommands(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName())
                : command.getSubcommands().values().stream().distinct().flatMap(CliStreamsTest::leafCommands);
    }

    @Test
    void everyCommandFailsIfStdoutIsFull() throws Exception {
        Files.writeString(directory.resolve("metrics"), "m 1\n");
        Files.writeString(directory.resolve("rules"), "rules: []\n");
        Files.copy(Fixtures.BACKUP, directory.resolve("old.qgb"));
        InProcessCli online = InProcessCli.of(node);
        String clusterId = online.clusterId();
        SoftAssertions softly = new SoftAssertions();

        for (String line : COMMANDS) {
            List<String> arguments = new ArrayList<>();
            for (String word : line.split(" ", -1)) {
                arguments.add(word.replace("=ID", "=" + clusterId).replace("DIR", directory.toString()));
            }
            if (!line.matches("(tls|completion|version|backup (inspect|verify)).*|.*--help")) {
                arguments.addAll(online.flags());
            }
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            try (OutputStream full = new FullDisk()) {
                softly.assertThat(new StandardStreams(full, err).run(arguments))
                        .as(line)
                        .isEqualTo(1);
            }
            softly.assertThat(err.toString(StandardCharsets.UTF_8)).as(line).endsWith("cannot write to stdout: full\n");
        }
        softly.assertAll();
    }

    private static final class FullDisk extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            throw new IOException("full");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            quorumgate rules get -o json >/dev/full                         ; 1 ; cannot write to stdout
            quorumgate --version >&-                                        ; 1 ; cannot write to stdout
            quorumgate group get --job=large 2>&1 | head -n 1 >/dev/null    ; 0 ; ''
            quorumgate backup save -                                        ; 2 ; a terminal would damage
            quorumgate backup save - >/dev/full                             ; 1 ; No space left
            quorumgate backup save /dev/fd/1 --overwrite >out               ; 6 ; not a regular file
            quorumgate group list --endpoints "" | grep -c large            ; 0 ; 1
            EDITOR='kill -INT $PPID $$ && /proc/$PPID/exe -version 2>/dev/null && printf \\# >>'  quorumgate rules edit --yes; 0 ; applied
            """)
    void reportsWhatHappenedToTheOutput(String line, int exitCode, String output) throws Exception {
        Cli.Result result = runInDirectory(cli, line);

        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        assertThat(result.out()).contains(output);
    }

    @Test
    void timeoutCoversOnlyTheClustersTime() throws Exception {
        String background = SLOW_PIPELINES.entrySet().stream()
                .map(each -> "{ [ \"$(%s || echo failed)\" = %s ] && echo passed; } &"
                        .formatted(each.getKey(), each.getValue()))
                .collect(Collectors.joining(" "));

        Cli.Result result = runInDirectory(cli.withEnv("QUORUMGATE_TIMEOUT", "10s"), background + " wait");

        assertThat(result.out().lines().filter("passed"::equals))
                .as("%s", result)
                .hasSameSizeAs(SLOW_PIPELINES.keySet());
    }

    @Test
    void backupReplacesLinkToFileButNoPipe(TestRun run) throws Exception {
        Path backups = run.directory("overwritten");
        Path link = Files.createSymbolicLink(backups.resolve("link"), Files.createFile(backups.resolve("file")));
        Shell.runChecked(List.of("mkfifo", backups.resolve("pipe").toString()));
        InProcessCli online = InProcessCli.of(node);

        online.runChecked("backup", "save", link, "--overwrite");

        InProcessCli.OFFLINE.runChecked("backup", "verify", link);
        assertThat(online.run("backup", "save", backups.resolve("pipe"), "--overwrite")
                        .exitCode())
                .isEqualTo(6);
    }

    @Test
    void verifyFailsOnlyIfUnreadableFileMayBeTheNewest(TestRun run) throws Exception {
        Path backups = run.directory("copies");
        Files.copy(Fixtures.BACKUP, backups.resolve("monday.qgb"));
        Path empty = Files.createFile(backups.resolve("tuesday.qgb"));

        assertThat(InProcessCli.OFFLINE.run("backup", "verify", backups).exitCode())
                .isEqualTo(1);
        Files.setLastModifiedTime(empty, FileTime.from(Instant.EPOCH));
        InProcessCli.OFFLINE.runChecked("backup", "verify", backups);
    }

    @Test
    void namesTruncatedBackupOfDirectory(TestRun run) throws Exception {
        Path backups = run.directory("truncated");
        byte[] whole = Files.readAllBytes(Fixtures.BACKUP);
        Files.write(backups.resolve("monday.qgb"), Arrays.copyOf(whole, whole.length - 1));

        for (String verb : List.of("verify", "inspect")) {
            Cli.Result result = InProcessCli.OFFLINE.run("backup", verb, backups);

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("monday.qgb': the backup is damaged");
        }
    }

    @Test
    void rulesApplyAsksBeforeExpiringGroups() throws Exception {
        Nodes.push(node, "/job/old", "m 1\n");
        Files.writeString(directory.resolve("expiry"), "rules: [{match: 'job=\"old\"', expire_after: 1s}]");
        InProcessCli online = InProcessCli.of(node);
        Await.until(
                "the group is old enough",
                () -> online.runChecked("rules", "diff", directory.resolve("expiry"))
                        .out()
                        .contains("expires"));

        Cli.Result result = runInDirectory(cli, "quorumgate rules apply expiry");

        assertThat(result.exitCode()).as("%s", result).isEqualTo(6);
        assertThat(result.out()).contains("expire 1 group immediately");
    }

    private static Cli.Result runInDirectory(Cli cli, String line) throws Exception {
        return cli.runInTerminal("cd \"$DIR\"; set -o pipefail; " + line, "");
    }
}
