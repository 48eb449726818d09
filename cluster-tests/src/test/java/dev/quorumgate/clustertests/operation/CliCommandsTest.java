package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: each CLI command prints the same information as a table, JSON and YAML, and returns the correct exit code.
 *
 * <p>Method: commands run as processes. The format tests use a shared three-node cluster, or the files of a stopped
 * node. The exit code test stops the nodes of its own cluster one by one. Other tests cover {@code completion}, which
 * has its own formats, and the exit code for a missing certificate.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CliCommandsTest {
    private static final String INPUT = "m 1\n";
    private static final String LONG_TIMEOUT = "--timeout=30s";

    private TestCluster cluster;
    private String clusterId = "";
    private String backup = "";
    private String storage = "";

    /**
     * A test case: a CLI command that can be run repeatedly, and its expected output.
     *
     * @param line the command line, with upper-case placeholders
     * @param tablePattern a pattern that the table output must contain
     * @param path the path to a value in the JSON and YAML output, as slash-separated keys and array indexes
     * @param valuePattern a pattern that the value at the path must match
     */
    private record Command(String line, String tablePattern, String path, String valuePattern) {
        @Override
        public String toString() {
            return line;
        }
    }

    static Stream<Command> onlineCommandSupportsAllOutputFormats() {
        return Stream.of(
                new Command("status", "(?s)NAME +ROLE .*n2 +(leader|follower) ", "members/1/name", "n2"),
                new Command("health", "(?s)NAME +REACHED .*n3 +yes ", "healthy", "true"),
                new Command("member list", "(?s)NAME .*PEER ID.*n3 ", "members/2/peer_id", "n3"),
                new Command("member add n4=127.0.0.1:1:2 --dry-run", "start command +quorumgate serve", "member", "n4"),
                new Command("member promote n3", "state +nothing to do", "state", "nothing to do"),
                new Command(
                        "member remove n3 --dry-run --force CLUSTER_ID", "(?s)quorum before .*after", "member", "n3"),
                new Command(
                        "member replace n3 n4=127.0.0.1:1:2 --dry-run", "start command .*node-id=n4", "member", "n4"),
                new Command("leader show", "leader +n[123]", "leader", "n[123]"),
                new Command("leader transfer", "leader before +n[123]", "leader", "n[123]"),
                new Command("leader step-down", "leader before +n[123]", "leader", "n[123]"),
                new Command("drain n3", "drained +yes", "drained", "true"),
                new Command("undrain n3", "drained +no", "drained", "false"),
                new Command("snapshot create", "(?s)NAME +INDEX .*n1 +\\d+ ", "snapshots/0/name", "n1"),
                new Command("verify", "(?s)NAME +STATE HASH .*n1 +\\p{XDigit}{16} ", "equal", "true"),
                new Command("alarm list", "^$", "alarms", "\\[\\]"),
                new Command("alarm clear --dry-run", "dry run +yes", "dry_run", "true"),
                new Command("group list --sort size", "(?s)GROUP +PUSHED .*job=\"etl\"", "groups/0/series", "\\d+"),
                new Command("group get --job etl -g zone=eu", "m\\{.*\\} 1", "exposition", "(?s).*m\\{.*\\} 1\n.*"),
                new Command("group delete --match {job=\"etl\"} --dry-run", "(?s)GROUP .*job=\"etl\"", "matching", "1"),
                new Command(
                        "group delete-series --job etl -g zone=eu --match m --dry-run",
                        "(?s)METRIC +LABELS.*m +\\{",
                        "metrics/0/matching",
                        "1"),
                new Command("job retire etl --dry-run", "(?s)GROUP.*job=\"etl\"", "matching", "1"),
                new Command("push - --job etl -g zone=eu", "accepted +yes", "accepted", "true"),
                new Command("import BACKUP --dry-run", "(?s)GROUP +FAMILIES .*job=\"etl\"", "dry_run", "true"),
                new Command("wipe --dry-run", "groups +1", "groups", "1"),
                new Command("top", "(?s)GROUP .*JOB +GROUPS .*etl +1 ", "jobs/0/job", "etl"),
                new Command("doctor", "warnings +\\d+\\npassed +[1-9]", "errors", "\\d+"),
                new Command("backup save BACKUP --overwrite", "cluster id +CLUSTER_ID", "groups", "1"));
    }

    static Stream<Command> offlineCommandSupportsAllOutputFormats() {
        return Stream.of(
                new Command("version", "quorumgate, version ", "version", ".+"),
                new Command("backup inspect BACKUP", "groups +1", "node", "n[123]"),
                new Command("backup verify BACKUP", "groups +1", "sha256", "\\p{XDigit}{64}"),
                new Command(
                        "backup restore BACKUP --storage.path=STORAGE/none --dry-run",
                        "storage path +STORAGE/none",
                        "storage_path",
                        "STORAGE/none"));
    }

    /**
     * Returns the test cases that operate on a stopped node's data directory.
     *
     * @param id the cluster ID for {@code --force}, which is needed because the directory alone forms a quorum
     */
    private static List<Command> recoverCommands(String id) {
        return List.of(
                new Command("recover plan STORAGE", "(?s)FOLDER +NODE .*STORAGE +n1 ", "folders/0/node", "n1"),
                new Command("recover apply STORAGE --dry-run --force " + id, "new members +n1=", "groups", "1"));
    }

    @BeforeAll
    void startSharedCluster(TestRun run) throws Exception {
        cluster = run.cluster().start();
        storage = run.directory("restored").toString();
        backup = run.directory("backups").resolve("a.qgb").toString();
        Cli cli = cluster.cli();
        assertThat(cli.runWithInput(INPUT, "push", "-", "--job", "etl", "-g", "zone=eu")
                        .exitCode())
                .isZero();
        clusterId =
                cli.runChecked("status", "-o", "json").json().get("cluster_id").getAsString();
        cli.runChecked("backup", "save", backup);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource
    void onlineCommandSupportsAllOutputFormats(Command command) throws Exception {
        assertSameOutputInAllFormats(cluster.cli(), command, LONG_TIMEOUT);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource
    void offlineCommandSupportsAllOutputFormats(Command command) throws Exception {
        assertSameOutputInAllFormats(cluster.cli(), command);
    }

    @Tag("long")
    @Test
    void acceptsFlagsBeforeCommand() throws Exception {
        assertThat(cluster.cli()
                        .runChecked(LONG_TIMEOUT, "-o", "json", "member", "list")
                        .json()
                        .keySet())
                .contains("members");
    }

    @Tag("long")
    @Test
    void helpFitsOnOneScreen() throws Exception {
        assertThat(cluster.cli().runChecked("help").out().lines()).hasSizeLessThan(35);
        assertThat(cluster.cli().runChecked("--help-long").out()).contains("--web.listen-address");
    }

    @Tag("long")
    @Test
    void recoverCommandsSupportAllOutputFormats(TestRun run) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        storage = run.directory("data").toString();
        NodeProcess node = run.newNode(
                "alone",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + storage));
        Gateway gateway = new Gateway(address.httpUri());
        node.start();
        Await.until("the node is ready", gateway::isReady);
        assertThat(gateway.push("/job/etl", INPUT).status()).isEqualTo(200);
        node.stop();

        Cli cli = Cli.of(run, List.of());
        String id = cli.runChecked("recover", "plan", storage, "-o", "json")
                .json()
                .get("cluster_id")
                .getAsString();
        for (Command command : recoverCommands(id)) {
            assertSameOutputInAllFormats(cli, command);
        }
    }

    @Tag("long")
    @Test
    void exitCodeIdentifiesEachKindOfFailure(TestRun run) throws Exception {
        TestCluster shrinking =
                run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT).start();
        Cli cli = shrinking.cli();

        assertExitCodeAndOutput(cli, 1, "invalid label name", "push - --job etl");
        assertExitCodeAndOutput(cli, 2, "did you mean|Possible solutions|--outptu", "status --outptu json");
        assertExitCodeAndOutput(cli, 2, "Did you mean: quorumgate status", "statu");
        assertExitCodeAndOutput(cli, 2, "expected one of list", "member");
        assertExitCodeAndOutput(cli, 2, "matchers, at character", "group list --match {job= " + LONG_TIMEOUT);
        assertExitCodeAndOutput(cli, 3, "there is no group", "group get --job nobody");
        assertExitCodeAndOutput(cli, 3, "there is no group", "group delete-series --job none --match m");
        assertExitCodeAndOutput(cli, 3, "there is no member 'n9'", "member remove n9");
        assertExitCodeAndOutput(cli, 3, "there is no member 'n9'", "member replace n9");
        assertExitCodeAndOutput(cli, 3, "serve --cluster.node-id=n4", "member add n4=127.0.0.1:1:2 --wait 200ms");
        assertExitCodeAndOutput(cli, 4, "127.0.0.1:1: ", "status --endpoints 127.0.0.1:1");
        NodeAddress address = shrinking.leader().address();
        assertExitCodeAndOutput(cli, 4, "it is the Raft port", "status --endpoints " + address.raft());
        assertExitCodeAndOutput(
                cli, 4, "this is an HTTP port, not an admin port", "status --endpoints " + address.http());
        assertExitCodeAndOutput(cli, 6, "requires the cluster id", "wipe");
        assertExitCodeAndOutput(cli, 6, "tolerance 0: the next failure stops the cluster", "member remove n3");
        assertExitCodeAndOutput(
                cli, 2, "'0000' is not the id of this cluster", "member remove n3 --force 0000 --dry-run");

        ClusterNode killed = shrinking.followers().get(0);
        killed.kill();
        Await.untilAsserted("the loss shows", () -> assertExitCodeAndOutput(cli, 9, "degraded", "health --timeout 2s"));
        assertExitCodeAndOutput(cli, 0, "silent", "status");
        ClusterNode leader = TestCluster.leaderAmong(shrinking.nodesExcept(killed));
        ClusterNode survivor = shrinking.nodesExcept(killed).stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        assertExitCodeAndOutput(cli, 6, "could no longer accept writes", "member remove " + survivor.name());

        leader.process().pause();
        Cli survivorCli = shrinking
                .cli()
                .withEnv("QUORUMGATE_ENDPOINTS", survivor.address().admin());
        assertExitCodeAndOutput(survivorCli, 5, "no leader has a quorum|leader", "leader show");
        assertExitCodeAndOutput(survivorCli, 5, "leader|majority", "leader transfer");
        assertExitCodeAndOutput(survivorCli, 5, "leader|majority", "health --timeout 6s");
        assertExitCodeAndOutput(
                survivorCli, 5, "this node has no known leader", "push - --job etl --timeout 3s", "m 1\n");
        assertExitCodeAndOutput(survivorCli, 0, "no majority, nothing can be stored", "status");
        leader.process().resume();
        killed.start();

        cli.runChecked("health", "--wait", "60s");
    }

    private static void assertExitCodeAndOutput(Cli cli, int code, String outputPattern, String line) throws Exception {
        assertExitCodeAndOutput(cli, code, outputPattern, line, "m{ 1\n");
    }

    private static void assertExitCodeAndOutput(Cli cli, int code, String outputPattern, String line, String input)
            throws Exception {
        // Usage errors need no timeout, and cases that depend on a timeout set their own.
        boolean skipsLongTimeout = code == 2 || line.contains("--timeout");
        Cli.Result result = cli.runWithInput(input, (skipsLongTimeout ? line : line + " " + LONG_TIMEOUT).split(" "));

        assertThat(result.exitCode()).as("%s: %s", line, result).isEqualTo(code);
        assertThat(result.out() + result.err()).as(line).containsPattern(outputPattern);
    }

    private void assertSameOutputInAllFormats(Cli cli, Command command, String... extraArguments) throws Exception {
        Cli.Result table = run(cli, command, extraArguments);
        Cli.Result json = run(cli, command, concat(extraArguments, "-o", "json"));
        Cli.Result yaml = run(cli, command, concat(extraArguments, "--output=yaml"));

        // The doctor command exits with 1 if the test machine itself has a problem.
        Set<Integer> codes = command.line.equals("doctor") ? Set.of(0, 1) : Set.of(0);
        assertThat(List.of(table, json, yaml))
                .allSatisfy(each -> assertThat(each.exitCode()).as("%s", each).isIn(codes));
        assertThat(table.out()).containsPattern(fillPlaceholders(command.tablePattern));
        assertThat(valueAtPath(json.json(), command.path)).matches(fillPlaceholders(command.valuePattern));
        assertThat(valueAtPath(yaml.yaml(), command.path)).matches(fillPlaceholders(command.valuePattern));
        assertThat(jsonPaths(yaml.yaml())).isEqualTo(jsonPaths(json.json()));
        assertThat(table.out() + json.out() + yaml.out()).as("colours").doesNotContain("\u001b");
    }

    private Cli.Result run(Cli cli, Command command, String... extraArguments) throws Exception {
        return cli.runWithInput(INPUT, concat(fillPlaceholders(command.line).split(" "), extraArguments));
    }

    private String fillPlaceholders(String text) {
        return text.replace("CLUSTER_ID", clusterId).replace("BACKUP", backup).replace("STORAGE", storage);
    }

    private static String[] concat(String[] arguments, String... extraArguments) {
        List<String> combined = new ArrayList<>(List.of(arguments));
        combined.addAll(List.of(extraArguments));
        return combined.toArray(String[]::new);
    }

    private static String valueAtPath(JsonElement tree, String path) {
        JsonElement found = tree;
        for (String step : path.split("/", -1)) {
            found = found.isJsonArray()
                    ? found.getAsJsonArray().get(Integer.parseInt(step))
                    : found.getAsJsonObject().get(step);
        }
        return found.isJsonPrimitive() ? found.getAsString() : found.toString();
    }

    /**
     * Returns the paths of all values and arrays in a JSON tree. The values are omitted because they change between
     * calls.
     */
    private static Set<String> jsonPaths(JsonElement tree) {
        Set<String> paths = new TreeSet<>();
        collectPaths("", tree, paths);
        return paths;
    }

    private static void collectPaths(String path, JsonElement tree, Set<String> paths) {
        if (tree instanceof JsonObject object) {
            object.entrySet().forEach(each -> collectPaths(path + "/" + each.getKey(), each.getValue(), paths));
        } else if (tree instanceof JsonArray list) {
            paths.add(path + "[]");
            list.forEach(each -> collectPaths(path + "[]", each, paths));
        } else {
            paths.add(path);
        }
    }
}
