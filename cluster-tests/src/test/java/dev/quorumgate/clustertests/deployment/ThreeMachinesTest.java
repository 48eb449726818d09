package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.deployment.ManualCluster.HOSTS;
import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import dev.quorumgate.clustertests.harness.shipped.Procedure;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the manual's commands set up and maintain three machines behind a load balancer, and no push fails meanwhile.
 *
 * <p>Method: the test reads the commands from the manual, and runs them with no other flag on {@link Machines}, which resolve their own
 * names as Debian does. Clients that never retry push through HAProxy all the time.
 */
@ClusterTest
class ThreeMachinesTest {
    private static final String MEMBERS = "docs/operating/members.md";
    private static final String BACKUPS = "docs/operating/backups.md";
    private static final String FIRST_METRIC = "some_metric{instance=\"\",job=\"some_job\"} 3.14";
    private static final int PUSHES = 50;

    @Test
    void aNewClusterWithCertificatesSurvivesTheLossOfAMachine(TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = new ManualCluster(machines, "");
        cluster.serveAll(cluster.line());
        cluster.check();
        assertThat(cluster.balance()).contains(FIRST_METRIC);
        Scenario scenario = Scenario.beginBehind(run, machines);
        PushLoad load = scenario.load(machines.gateway(BALANCER));
        load.awaitMore(PUSHES);

        assertThat(machines.require("host2", "quorumgate status")).contains(HOSTS);
        Shell.Result stranger = machines.run(BALANCER, "quorumgate status --endpoints=host1");
        assertThat(stranger.exitCode()).as(stranger.output()).isEqualTo(4);
        assertThat(stranger.output()).contains("QUORUMGATE_TLS_DIR");
        cluster.node("host1").kill();
        load.awaitMore(PUSHES);

        scenario.endAndCheck();
    }

    @Tag("long")
    @Test
    void theLineOfTheReadmeStartsAClusterAndSaysForWhomItWaits(TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        Procedure readme = new Procedure(machines, "README.md", "Start three nodes");
        String line = readme.take();
        while (!line.contains("host1")) {
            line = readme.take();
        }
        readme.end();
        line = line.replace("scripts/", "");

        NodeProcess first = machines.start("host1", line);
        first.log().awaitSaying("host3:9192");
        assertThat(machines.run("host1", "quorumgate doctor").output())
                .contains("host2:9192", "host3:9192", "refused")
                .doesNotContain("recover");
        machines.start("host2", line);
        machines.start("host3", line);

        machines.require("host3", "quorumgate health --wait 60s");
        assertThat(machines.require("host1", "quorumgate status")).contains(HOSTS);
        assertThat(machines.require("host1", "quorumgate doctor")).doesNotContain("loopback");
    }

    @Tag("long")
    @Test
    void aNodeThatWaitsNamesAWrongCertificate(TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = new ManualCluster(machines, "");
        machines.require(OPERATOR, "quorumgate tls init --dir=other && quorumgate tls node host2 --dir=other");
        machines.require(OPERATOR, "scp other/host2/* host2:node-tls/ && scp tls/host1/* host3:node-tls/");

        cluster.serveAll(cluster.line());

        String doctor = new Procedure(machines, "docs/clustering.md", "If a node waits").take();
        Waiting.untilAsserted(
                "doctor names the cause",
                () -> assertThat(machines.run("host1", doctor).output())
                        .containsPattern("host2:9192[^\\n]*is not signed by an authority in"));
        Waiting.untilAsserted(
                "doctor finds the certificate of another host",
                () -> assertThat(machines.run("host3", doctor).output()).contains("it is not for host3"));
    }

    @Tag("long")
    @Test
    void oneNodeGrowsToThree(TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = new ManualCluster(machines, "");
        cluster.serve("host1", "quorumgate serve --storage.path=/var/lib/quorumgate");
        machines.awaitReady("host1");
        Gateway first = machines.gateway("host1");
        assertThat(first.push("/job/early", "value 1\n").status()).isEqualTo(200);
        assertThat(machines.run("host2", "curl -sS host1:9192").output()).containsIgnoringCase("connect to");

        Procedure growth = new Procedure(machines, MEMBERS, "From one node to three");
        cluster.node("host1").stop();
        cluster.serve("host1", growth.take());
        cluster.check();
        cluster.balance();
        Scenario scenario = Scenario.beginBehind(run, machines);
        PushLoad load = scenario.load(machines.gateway(BALANCER));
        String joining = growth.take();
        for (String host : List.of("host2", "host3")) {
            cluster.serve(host, joining).log().awaitSaying("member add " + host + " --promote");
        }
        assertThat(growth.next(OPERATOR) + growth.next(OPERATOR))
                .contains("--cluster.join=host2")
                .doesNotContain("start it");
        growth.next(OPERATOR);
        load.awaitMore(PUSHES);

        cluster.node("host1").kill();
        load.awaitMore(PUSHES);
        cluster.serve("host1", growth.take());
        growth.end();
        machines.require(OPERATOR, "quorumgate health --wait 60s");

        // From this form of the flag, a new node would derive another address of its own.
        cluster.node("host2").stop();
        cluster.serve(
                "host2", joining.replace("=host1", "=" + URI.create(first.url()).getHost()));
        machines.require(OPERATOR, "quorumgate health --wait 60s");

        scenario.endAndCheck();
        assertThat(machines.gateway("host3").scrapePushed().text()).contains("value{instance=\"\",job=\"early\"} 1");
    }

    @Tag("long")
    @Test
    void aLostDiskARollingRestartAndAWipedJob(TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = new ManualCluster(machines, "");
        cluster.serveAll(cluster.line());
        cluster.check();
        cluster.balance();
        Gateway balancer = machines.gateway(BALANCER);
        Scenario scenario = Scenario.beginBehind(run, machines);
        PushLoad load = scenario.load(balancer);
        assertThat(balancer.push("/job/etl", "rows 7\n").status()).isEqualTo(200);

        cluster.node("host3").kill();
        machines.require("host3", "rm -r /var/lib/quorumgate");
        Procedure replacement = new Procedure(machines, MEMBERS, "Replace a member");
        cluster.serve("host3", replacement.take());
        replacement.rest(OPERATOR);
        load.awaitMore(PUSHES);

        for (String host : HOSTS) {
            restart(machines, cluster, host, cluster.line());
        }
        Procedure backups = new Procedure(machines, BACKUPS, "Scheduled backups");
        backups.next("host2");
        restart(machines, cluster, "host2", backups.take());
        String verify = backups.take();
        backups.end();
        Waiting.until("there is a backup", () -> machines.run("host2", verify).succeeded());
        load.awaitMore(PUSHES);

        assertThat(balancer.delete("/job/etl").status()).isEqualTo(202);
        Procedure undo = new Procedure(machines, BACKUPS, "Wiped by mistake");
        undo.next("host2");
        assertThat(balancer.scrapePushed().text()).doesNotContain("job=\"etl\"");
        undo.rest("host2");
        assertThat(balancer.scrapePushed().text()).contains("rows{instance=\"\",job=\"etl\"} 7");

        scenario.endAndCheck();
    }

    @Tag("long")
    @Test
    void onlyOneOfThreeNodesMayStop(TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = new ManualCluster(machines, "");
        cluster.serveAll(cluster.line());
        cluster.check();

        assertThat(machines.require("host3", "quorumgate drain host3 --wait 60s"))
                .contains("host3 may be stopped now");
        Shell.Result second = machines.run("host2", "quorumgate drain host2 --wait 3s");

        assertThat(second.exitCode()).as(second.output()).isEqualTo(6);
        assertThat(second.output()).contains("host3");
    }

    /** Restarts a member by the manual, and starts it with this line. */
    private static void restart(Machines machines, ManualCluster cluster, String host, String line) throws Exception {
        Procedure restart = new Procedure(machines, "docs/operating/upgrades.md", "Stopping and restarting");
        machines.require(host, restart.take().replace("host1", host));
        restart.next(host);
        assertThat(restart.take()).isEqualTo(cluster.line());
        cluster.serve(host, line);
        restart.rest(host);
    }
}
