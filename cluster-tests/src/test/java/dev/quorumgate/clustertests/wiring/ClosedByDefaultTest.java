package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: no omitted flag, rule or file makes a cluster more open than its operator chose.
 *
 * <p>Method: each rejection has a control that states the choice, or has the credentials, and is accepted.
 */
@ClusterTest
class ClosedByDefaultTest {
    private static final int USAGE = 2;
    private static final int REFUSED = 6;
    private static final String PASSWORDS =
            "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}";
    private static final String ACCESS = "access: [{user: '*', may: [push, scrape]}]\n";
    private static final String PROTECTED =
            ACCESS + "rules: [{match: '{job=\"shop\"}', aggregate: true, expire_after: 1d}]\n";
    private static final String UNRELATED = "rules: [{match: '{job=\"functions\"}', aggregate: true}]\n";
    private static final String EXPLICIT =
            "access: [{user: '*', may: admin}]\nrules:\n- {match: '{job=\"shop\"}', aggregate: false}\n";

    private TestRun run;

    @BeforeEach
    void keepRun(TestRun testRun) {
        run = testRun;
    }

    @Test
    void networkAddressNeedsCertificatesOrTheFlag() throws Exception {
        Cli cli = Cli.of(run, List.of());
        String storage = "--storage.path=" + run.directory("data");

        Cli.Result open = cli.run("serve", storage, "--admin.listen-address=:23592");

        assertThat(open.exitCode()).isEqualTo(USAGE);
        assertThat(open.err()).contains("quorumgate tls init", "--cluster.insecure");
        cli.withEnv("QUORUMGATE_CLUSTER_INSECURE", "true")
                .runChecked("serve", "--check=config", storage, "--admin.listen-address=:23592");
    }

    @Test
    void omittedRulesStayUnlessTheChangeIsStatedOrConfirmed() throws Exception {
        ClusterNode node = run.cluster().startSingle("n1");
        InProcessCli cli = InProcessCli.of(node);
        cli.applyRules(run, PROTECTED);
        push(node, "/job/shop", "orders_total 1000\n");
        Path unrelated = write("unrelated.yml", UNRELATED);

        Cli.Result refused = cli.run("rules", "apply", unrelated);

        assertThat(refused.exitCode()).isEqualTo(REFUSED);
        assertThat(refused.err()).contains(EXPLICIT.replace("rules:\n", "").split("\n"));
        assertThat(cli.runChecked("rules", "diff", unrelated, "-o", "json")
                        .json()
                        .get("needs_confirmation")
                        .getAsBoolean())
                .isTrue();
        assertProtected(node, 1001);

        cli.runChecked("rules", "apply", write("explicit.yml", EXPLICIT));
        cli.applyRules(run, PROTECTED);
        cli.runChecked("rules", "apply", "--yes", unrelated);
        assertThat(node.gateway().delete("/job/other").status()).isEqualTo(202);
    }

    @Test
    void ruleOfExportsIsProtectedOnlyIfItChangesTheirValues() throws Exception {
        ClusterNode node = run.cluster().startSingle("n1");
        InProcessCli cli = InProcessCli.of(node);
        Path none = write("none.yml", "rules: []");
        String rule = "rules: [{match: '{job=\"shop\"}', aggregate: true%s}]";
        cli.applyRules(run, rule.formatted(""));
        export(node, 1);
        Nodes.requireOk(node.gateway().send("POST", "/ping/job/shop", ""));

        for (Map.Entry<String, String> effect : Map.of(
                        ", gauges: {peak: max}", "would overwrite the gauge \"peak\"",
                        ", gauges: sum", "would overwrite the gauge \"peak\"",
                        ", drop_labels: [session]", "would keep the labels in drop_labels")
                .entrySet()) {
            cli.applyRules(run, rule.formatted(effect.getKey()));
            Cli.Result refused = cli.run("rules", "apply", none);
            assertThat(refused.exitCode()).as("%s", refused).isEqualTo(REFUSED);
            assertThat(refused.err()).contains(effect.getValue());
        }

        cli.applyRules(run, rule.formatted(", gauges: {absent: sum}"));
        assertThat(cli.runChecked("rules", "diff", none, "-o", "json").out()).doesNotContain("stops_adding");
        cli.runChecked("rules", "apply", none);
        export(node, 2);
        assertThat(Exposition.parse(Nodes.scrape(node)).valueOf("rows_total")).isEqualTo(3);

        cli.applyRules(run, rule.formatted(""));
        push(node, "/job/shop", "orders_total 1\n");
        assertThat(cli.run("rules", "apply", none).err()).contains("the next push would overwrite its totals");
    }

    private static void export(ClusterNode node, int value) throws Exception {
        String points = "'dataPoints': [{'asInt': %d, 'timeUnixNano': '%d000000'}]"
                .formatted(value, System.currentTimeMillis());
        String body = """
                {'resourceMetrics': [{
                  'resource': {'attributes': [{'key': 'service.name', 'value': {'stringValue': 'shop'}}]},
                  'scopeMetrics': [{'metrics': [
                    {'name': 'rows', 'sum': {'aggregationTemporality': 1, 'isMonotonic': true, %1$s}},
                    {'name': 'peak', 'gauge': {%1$s}}]}]}]}
                """.formatted(points);
        Nodes.requireOk(node.gateway().post("/v1/metrics", "application/json", body.replace('\'', '"')));
    }

    @Test
    void restoreKeepsProtectionsDespiteWithoutRulesAndRulesFile() throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        ClusterNode node = cluster.node("n1");
        InProcessCli cli = InProcessCli.of(node);
        cli.applyRules(run, PROTECTED);
        push(node, "/job/shop", "orders_total 1000\n");
        Path backup = run.directory("files").resolve("backup.qgb");
        cli.runChecked("backup", "save", backup);
        node.kill();
        Directories.deleteContents(node.storage());
        InProcessCli.OFFLINE.runChecked(
                "backup",
                "restore",
                backup,
                "--without-rules",
                "--storage.path=" + node.storage(),
                "--members=" + cluster.memberSpecs());
        String variable = "QUORUMGATE_RULES_FILE=" + write("rules.yml", UNRELATED);
        ClusterNode restored = cluster.replaceProgram(node, withVariable(variable));

        restored.start();

        Nodes.awaitAlarm(restored, Alarm.Kind.BAD_CONFIG);
        restored.log().awaitMessage("only if you want that effect, write: access: [{user: '*', may: admin}]");
        Await.untilAsserted(
                "readiness gives the reason, but names no job",
                () -> assertThat(restored.gateway().get("/-/ready").text())
                        .contains("omit a protection")
                        .doesNotContain("shop"));
        write("rules.yml", PROTECTED);
        TestCluster.awaitReady(restored);
        assertProtected(restored, 1001);
    }

    private static Program withVariable(String variable) {
        return temp -> Stream.concat(Stream.of("env", variable), Program.QUORUMGATE.command(temp).stream())
                .toList();
    }

    private static void assertProtected(ClusterNode node, double totalAfterPush) throws Exception {
        push(node, "/job/shop", "orders_total 1\n");
        assertThat(Exposition.parse(Nodes.scrape(node)).valueOf("orders_total")).isEqualTo(totalAfterPush);
        assertThat(node.gateway().delete("/job/other").status()).isEqualTo(403);
    }

    @Test
    void nodeWithoutTheMembersPasswordsIsNotAdded() throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .nodeFlags("n1", "--web.config.file=" + write("n1.yml", PASSWORDS))
                .start();
        InProcessCli cli = InProcessCli.of(cluster.node("n1"));
        ClusterNode joining = cluster.addJoiningNode("n2", "--web.config.file=" + write("n2.yml", "{}"));
        joining.start();
        String spec = cluster.memberSpec(joining);

        for (Cli.Result refused : List.of(
                cli.run("member", "add", spec, "--wait=60s"),
                cli.run("member", "add", spec, "--dry-run"),
                cli.run("member", "replace", "n1", spec, "--wait=60s"))) {
            assertThat(refused.exitCode()).as("%s", refused).isEqualTo(REFUSED);
            assertThat(refused.err()).contains("n2 would serve all groups without basic auth");
        }

        write("n2.yml", PASSWORDS);
        Gateway anonymous = joining.gateway();
        Await.until("n2 has the passwords", () -> anonymous.get("/docs").status() == 401);
        cli.runChecked("member", "add", spec, "--wait=60s");
    }

    @Test
    void noNodeIsAddedBeforeTheFirstRulesApply() throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(2)
                .nodeFlags("n1", "--rules.file=" + write("n1.yml", PROTECTED))
                .nodeFlags("n2", "--rules.file=" + write("n2.yml", PROTECTED + "# a comment\n"))
                .build();
        cluster.startAll();
        ClusterNode joining = cluster.addJoiningNode("n3");
        joining.start();
        cluster.node("n1").log().awaitMessage("no majority of the voters has it");
        joining.log().awaitMessage("is waiting to be added");
        InProcessCli cli = InProcessCli.of(cluster.node("n1"));

        Cli.Result refused = cli.run("member", "add", cluster.memberSpec(joining), "--wait=60s");

        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(REFUSED);
        assertThat(refused.err()).contains("n3 would serve clients before the members do: waiting for the rules");
        write("n2.yml", PROTECTED);
        TestCluster.awaitReady(cluster.node("n1"));
        cli.runChecked("member", "add", cluster.memberSpec(joining), "--wait=60s");
        TestCluster.awaitReady(joining);
        assertProtected(joining, 1);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(run.directory("files").resolve(name), text);
    }
}
