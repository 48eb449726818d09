package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: all nodes enforce the same rules through failures, and operators manage them from the command line. */
@ClusterTest
class RulesTest {
    private static final String RULES = """
            rules:
              - {match: '{job="pods"}', expire_after: 2s} # a comment
              - {match: '{job="etl"}', max_groups: 1, aggregate: true}
            access:
              - {user: '*', may: scrape}
              - {user: '*', match: '{job!="payroll"}', may: push}
            """;

    @Tag("long")
    @Test
    void allNodesEnforceRulesAfterLeaderIsKilled(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.cli().applyRules(RULES);
        assertRulesEnforced(cluster);
        ClusterNode leader = cluster.leader();
        assertThat(leader.gateway().push("/job/pods", "pod_metric 1\n").status())
                .isEqualTo(200);

        leader.kill();
        ClusterNode next = cluster.leader();
        assertRulesEnforced(cluster);
        next.log().awaitMessage("action=expire");
        leader.start();
        cluster.awaitAllReady();

        assertRulesEnforced(cluster);
        assertThat(cluster.awaitEqualStates().text())
                .contains("push_time_seconds{instance=\"\",job=\"pods\"}")
                .doesNotContain("pod_metric");
        assertThat(next.gateway().scrape().text())
                .containsPattern("quorumgate_groups_expired_total\\S* 1")
                .containsPattern("quorumgate_rule_limit_usage_ratio.*max_groups.* 1");
    }

    @Tag("long")
    @Test
    void cliPreviewsAppliesAndBacksUpRules(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        ClusterNode node = cluster.leader();
        Cli cli = cluster.cli();
        node.gateway().push("/job/payroll", "# HELP m \u001b[2J\nm 1\n");
        Path file = Files.writeString(
                run.directory("files").resolve("rules.yml"), RULES.replace("\n", "\r\n"), StandardCharsets.UTF_16);

        assertThat(cli.run("rules", "apply", file + ".missing").exitCode()).isEqualTo(3);
        Cli.Result invalid = cli.runWithInput(RULES.replace("max_groups", "max_group"), "rules", "apply", "-");
        assertThat(invalid.exitCode()).isEqualTo(2);
        assertThat(invalid.err()).contains(":3:28: 'max_group' is unknown");
        assertThat(cli.runChecked("rules", "diff", file.toString()).out())
                .contains("-rules: []\n+rules:")
                .containsPattern("denied +\\{job=\"payroll\"}");
        String lockout = "access: [{user: ann, may: push}]";
        Cli.Result dryRun = cli.runWithInput(lockout, "rules", "apply", "-", "--dry-run");
        assertThat(dryRun.exitCode()).isZero();
        assertThat(dryRun.err()).contains("\"ann\" cannot authenticate", "no user may scrape", "needs --yes");
        assertThat(cli.runWithInput(lockout, "rules", "diff", "-").err())
                .contains("every client gets 403", "needs --yes");
        assertThat(cli.runWithInput(lockout, "rules", "apply", "-").exitCode()).isEqualTo(6);
        assertThat(cli.runChecked("rules", "get").out()).isEqualTo("rules: []\n");
        cli.runChecked("rules", "apply", file.toString(), "--if-version=0");
        Cli.Result stale = cli.runWithInput("rules: []", "rules", "apply", "-", "--if-version=0");
        assertThat(stale.exitCode()).isEqualTo(6);
        assertThat(stale.err()).contains("not at version 0");
        assertRulesEnforced(cluster);
        assertThat(cli.runChecked("group", "get", "--job=payroll").out()).contains("\\u001b[2J");

        Path backup = file.resolveSibling("backup.qgb");
        cli.runChecked("backup", "save", backup.toString());
        cli.runChecked("group", "delete", "--match={job=\"payroll\"}");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rw-------");
        for (String action : List.of("rules", "backup", "delete")) {
            node.log().awaitMessage("action=" + action + " user=(anonymous) source=127.0.0.1:");
        }
        node.kill();
        Files.move(node.storage(), file.resolveSibling("lost"));
        cluster.restore(node, backup);
        node.start();
        cluster.awaitAllReady();
        assertThat(cli.runChecked("rules", "get").out()).isEqualTo(RULES);
        assertRulesEnforced(cluster);
    }

    private static void assertRulesEnforced(TestCluster cluster) throws Exception {
        for (ClusterNode node : cluster.runningNodes()) {
            Gateway gateway = node.gateway();
            assertThat(gateway.pushWithKey("/job/etl", "rows_total 7\n", "once", Duration.ofMinutes(1))
                            .status())
                    .isEqualTo(200);
            assertThat(gateway.push("/job/etl/i/2", "").status()).isEqualTo(429);
            assertThat(gateway.push("/job/payroll", "").status()).isEqualTo(403);
            assertThat(gateway.delete("/job/etl").status()).isEqualTo(403);
            assertThat(gateway.scrapePushed().text()).contains("rows_total{instance=\"\",job=\"etl\"} 7\n");
        }
    }
}
