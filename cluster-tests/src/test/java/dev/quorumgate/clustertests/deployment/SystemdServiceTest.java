package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.deployment.DocumentedCluster.CLUSTERING;
import static dev.quorumgate.clustertests.deployment.DocumentedCluster.HOSTS;
import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.GATEWAY;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;
import static dev.quorumgate.clustertests.harness.shipped.Machines.SECOND_BALANCER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeLog;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.DebianPackage;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import dev.quorumgate.clustertests.harness.shipped.Procedure;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: the manual's commands set up and maintain a cluster of systemd services, and no acknowledged push is lost.
 *
 * <p>Method: the test reads the commands from the manual, and runs them on {@link Machines} with the Debian package.
 * Clients that never retry push through HAProxy meanwhile.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first test builds the machines and the packages
class SystemdServiceTest {
    private static final String MEMBERS = "docs/reference/members.md";
    private static final String BACKUPS = "docs/operating/backups.md";
    private static final String SECURITY = "docs/security.md";
    private static final String CERTIFICATES = "docs/reference/certificates.md";
    private static final String RECOVERY = "docs/operating/recovery.md";
    private static final String SETTINGS = "docs/operating/systemd.md";
    private static final String SYSTEMD = "docs/reference/systemd.md";
    private static final String PLAIN_INSTALLATION = "sudo apt install ./quorumgate_*.deb";
    private static final int PUSHES = 50;

    @Test
    void clusterSurvivesMemberReplacementAndBalancerLoss(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = DocumentedCluster.start(machines);
        cluster.setUpBalancer(BALANCER);

        assertThat(cluster.pushAndScrape()).contains("some_metric{instance=\"\",job=\"some_job\"} 3.14");
        assertThat(machines.runChecked(BALANCER, "ps -o user= -C haproxy").lines())
                .containsExactly("root", "haproxy");
        assertThat(machines.run(
                                OPERATOR,
                                "env -u QUORUMGATE_ENDPOINTS -u QUORUMGATE_TLS_DIR quorumgate backup save stray.qgb --timeout=2s")
                        .exitCode())
                .as("the operator's machine has no node")
                .isEqualTo(4);
        assertThat(machines.run("host1", "quorumgate status").output()).contains("run the command with sudo");

        addSecondBalancer(machines, cluster);
        Scenario scenario = Scenario.startBehindBalancer(run, machines);
        PushLoad steady = scenario.startLoad(machines.pushClient(GATEWAY));
        steady.awaitMorePushes(PUSHES);
        replaceLostMember(machines, cluster, steady);
        steady.stop();

        PushLoad load = scenario.startBestEffortLoad(
                "failover", machines.pushClient(GATEWAY).withTimeout(Duration.ofSeconds(2)));
        load.awaitMorePushes(PUSHES);
        String active = findActiveBalancer(machines);
        measureFailover(
                run, load, "the stop of HAProxy", () -> machines.runChecked(active, "sudo systemctl stop haproxy"));
        machines.runChecked(active, "sudo systemctl start haproxy");
        Await.until(
                active + " stands by",
                () -> machines.run(active, "sudo journalctl -n 3 -u keepalived")
                        .output()
                        .contains("BACKUP"));
        String newActive = findActiveBalancer(machines);
        assertThat(newActive).isNotEqualTo(active);
        measureFailover(run, load, "the loss of a balancer", () -> machines.destroy(newActive));
        scenario.stopAndVerify();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void deploysRulesFromGit(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = DocumentedCluster.start(machines);
        machines.runChecked(
                OPERATOR, "git config --global user.name alice && git config --global user.email alice@example.org");
        Procedure git = new Procedure(machines, DocumentedCluster.CLUSTERING, "Keep the rules in Git");
        cluster.runAll(OPERATOR, git.takeCommands(2));
        List<String> deployment = git.takeCommands(2);
        cluster.runAll(OPERATOR, deployment);
        String addFlag = git.takeCommand();
        git.assertAllCommandsRun();
        for (String host : DocumentedCluster.HOSTS) {
            machines.runChecked(host, addFlag);
            cluster.restart(host);
        }

        machines.runChecked(
                OPERATOR,
                "echo \"rules: [{match: '{}', max_groups: 0}]\" > rules/team.yml && git add rules && git commit -m Limit");
        cluster.runAll(OPERATOR, deployment);

        Await.until(
                "the new file applies",
                () -> machines.runChecked(OPERATOR, "quorumgate rules get").contains("team.yml"));
        assertThat(machines.pushClient("host2").push("/job/etl", "m 1\n").text())
                .contains("team.yml:1");
    }

    private static void addSecondBalancer(Machines machines, DocumentedCluster cluster) throws Exception {
        machines.boot(SECOND_BALANCER);
        machines.runChecked(BALANCER, "scp haproxy.cfg ca.crt tls.* balancer2:");
        cluster.setUpBalancer(SECOND_BALANCER);
        String virtualIp = machines.moveGatewayToFreeAddress();
        for (String host : List.of(BALANCER, SECOND_BALANCER)) {
            Procedure keepalived = new Procedure(machines, "docs/reference/load-balancers.md", "Two load balancers");
            keepalived.runNext(host);
            machines.runChecked(host, keepalived.takeCommand().replace("192.0.2.10", virtualIp));
            keepalived.runRemaining(host);
        }
        machines.awaitReady(GATEWAY);
    }

    private static String findActiveBalancer(Machines machines) throws Exception {
        return machines.runChecked(BALANCER, "ip -brief address").contains(".250/") ? BALANCER : SECOND_BALANCER;
    }

    private static void measureFailover(TestRun run, PushLoad load, String name, TestRun.Action fault)
            throws Exception {
        Instant startTime = Instant.now();
        fault.run();
        load.awaitMorePushes(10);
        run.logNote("after " + name + ", pushes worked again within "
                + Duration.between(startTime, Instant.now()).toMillis() + " ms");
    }

    /**
     * Replaces host3 after its machine is lost. First simulates an operator error: a default installation, which starts
     * a standalone node, is given a member's certificates and users.
     */
    private static void replaceLostMember(Machines machines, DocumentedCluster cluster, PushLoad load)
            throws Exception {
        machines.destroy("host3");
        load.awaitMorePushes(PUSHES);
        machines.boot("host3");
        Procedure replacement = new Procedure(machines, RECOVERY, "Replace a member");
        replacement.runNext(OPERATOR);
        machines.runChecked("host3", PLAIN_INSTALLATION);
        cluster.installFiles("host3");
        machines.runChecked(
                "host3",
                "echo --web.config.file=/etc/quorumgate/web.yml | sudo tee /etc/quorumgate/flags; sudo systemctl restart quorumgate");
        machines.runChecked(findActiveBalancer(machines), "sudo systemctl reload haproxy");
        load.awaitMorePushes(4 * PUSHES);

        assertThat(machines.pushClient("host3").scrapePushed().text())
                .as("the single node")
                .isEmpty();
        assertThat(machines.run(OPERATOR, "quorumgate doctor --http=https://host3:9091 --http-ca-file=tls/ca.crt")
                        .output())
                .contains("it leads to another cluster: node n1");

        machines.destroy("host3");
        machines.boot("host3");
        machines.runChecked(OPERATOR, new Procedure(machines, RECOVERY, "Replace a member").takeCommand());
        cluster.setUpMember("host3");
        Await.untilAsserted(
                "systemd shows the next step",
                () -> assertThat(machines.run("host3", "systemctl status quorumgate")
                                .output())
                        .containsPattern("Status: .*member replace host3"));
        replacement.runRemaining(OPERATOR);
        machines.awaitReady("host3");
        load.awaitMorePushes(PUSHES);
    }

    @Test
    void changesSettingsAndRestoresDeletedGroupUnderLoad(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = DocumentedCluster.start(machines);
        cluster.setUpBalancer(BALANCER);
        Gateway gateway = machines.pushClient(GATEWAY);
        Scenario scenario = Scenario.startBehindBalancer(run, machines);
        PushLoad load = scenario.startLoad(gateway);
        assertThat(gateway.push("/job/etl", "rows 7\n").status()).isEqualTo(200);

        assertRejectsInvalidSettings(machines);
        new Procedure(machines, CERTIFICATES, "Replace the CA").runRemaining(OPERATOR);
        Await.until(
                "the old certificate is refused",
                () -> machines.run(OPERATOR, "quorumgate status --tls-dir=old-tls/alice --tls-ca-file=tls/ca.crt")
                                .exitCode()
                        == 7);

        Procedure backups = new Procedure(machines, BACKUPS, "Scheduled backups");
        List<String> settings = backups.takeCommands(2);
        for (String host : HOSTS) {
            cluster.runAll(host, settings);
            cluster.restart(host);
        }
        String verify = backups.takeCommand();
        backups.assertAllCommandsRun();
        Await.until("there is a backup", () -> machines.run("host2", verify).succeeded());

        assertThat(gateway.delete("/job/etl").status()).isEqualTo(202);
        Procedure undo = new Procedure(machines, BACKUPS, "Recover deleted groups");
        undo.runNext("host2");
        assertThat(machines.scrapeClient(GATEWAY).scrapePushed().text()).doesNotContain("job=\"etl\"");
        undo.runRemaining("host2");
        assertThat(machines.scrapeClient(GATEWAY).scrapePushed().text()).contains("rows{instance=\"\",job=\"etl\"} 7");

        assertThat(machines.runChecked("host3", "sudo quorumgate drain host3 --wait 60s"))
                .contains("host3 may be stopped now");
        Shell.Result second = machines.run("host2", "sudo quorumgate drain host2 --wait 3s");
        assertThat(second.exitCode()).as(second.output()).isEqualTo(6);
        load.awaitMorePushes(PUSHES);
        scenario.stopAndVerify();
    }

    @Test
    void renewsCertificatesAndRestoresClusterFromBackup(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = DocumentedCluster.start(machines);
        cluster.setUpBalancer(BALANCER);
        Scenario scenario = Scenario.startBehindBalancer(run, machines);
        PushLoad load = scenario.startLoad(machines.pushClient(GATEWAY));
        assertThat(machines.pushClient(GATEWAY).push("/job/etl", "rows 7\n").status())
                .isEqualTo(200);
        assertThat(machines.pushClient(GATEWAY).delete("/job/etl").status()).isEqualTo(202);
        Await.untilAsserted(
                "the audit log has a client behind the balancer, which it shows with port 0",
                () -> assertThat(machines.logs())
                        .flatMap(NodeLog::lines)
                        .anyMatch(line -> line.matches(".*action=delete user=batch source=\\S+:0 .*")));

        renewCertificates(machines, cluster);
        load.awaitMorePushes(PUSHES);
        scenario.stopAndVerify();

        String before = machines.scrapeClient(GATEWAY).scrapePushed().text();
        new Procedure(machines, BACKUPS, "Take a backup and rehearse a restore").runNext(OPERATOR);
        Procedure restore = new Procedure(machines, BACKUPS, "Restore a cluster");
        cluster.runAll(OPERATOR, restore.takeCommands(2));
        List<String> memberCommands = restore.takeCommands(3);
        for (String host : HOSTS) {
            assertThat(cluster.runAll(host, memberCommands))
                    .contains("sudo systemctl start quorumgate")
                    .doesNotContain("quorumgate serve", "warning");
        }
        restore.runRemaining(OPERATOR);
        machines.awaitReady(GATEWAY);
        assertThat(machines.scrapeClient(GATEWAY).scrapePushed().text()).isEqualTo(before);
        assertThat(machines.scrapeClient(GATEWAY).push("/job/etl", "rows 8\n").status())
                .isEqualTo(403);
        assertThat(cluster.pushAndScrape()).contains("some_metric");
    }

    /**
     * Runs the certificate renewal procedure twice. The first run issues certificates that expire in three days, to
     * simulate the end of their one-year validity.
     */
    private static void renewCertificates(Machines machines, DocumentedCluster cluster) throws Exception {
        Procedure renewal = new Procedure(machines, SECURITY, "Renew certificates");
        List<String> steps = renewal.takeCommands(4);
        String doctor = renewal.takeCommand();
        renewal.assertAllCommandsRun();
        setUpCertificateAlert(machines);
        Callable<Boolean> fires = () -> machines.run(OPERATOR, "curl -sS localhost:9090/api/v1/alerts")
                .output()
                .contains("firing");

        cluster.runAll(
                OPERATOR,
                steps.stream()
                        .map(line -> line.replace("tls renew", "tls renew --days=3"))
                        .toList());
        Await.untilAsserted(
                "doctor warns",
                () -> assertThat(machines.run(OPERATOR, doctor).output())
                        .contains("CN=gateway: expires in")
                        .containsPattern("host3: .*expires in"));
        Await.until("the alert fires", fires);

        cluster.runAll(OPERATOR, steps);
        Await.untilAsserted(
                "doctor sees only new certificates",
                () -> assertThat(machines.run(OPERATOR, doctor + " --all").output())
                        .contains("CN=gateway: valid for 364")
                        .doesNotContain("expires in"));
        Await.until("the alert is resolved", () -> !fires.call());
        assertThat(machines.runChecked(OPERATOR, "quorumgate tls list")).containsPattern("alice.*in 364d");
    }

    /**
     * Sets up the certificate expiry alert from the manual. Each YAML block there names its target file
     * in the first line.
     */
    private static void setUpCertificateAlert(Machines machines) throws Exception {
        machines.runChecked(OPERATOR, "sudo apt install prometheus prometheus-blackbox-exporter");
        Matcher block = Pattern.compile("(?s)```yaml\n# (/etc/prometheus/\\S+)\n(.*?)```")
                .matcher(Files.readString(Build.root().resolve(CERTIFICATES)));
        while (block.find()) {
            machines.runChecked(OPERATOR, "sudo tee " + block.group(1) + " <<'END'\n" + block.group(2) + "END");
        }
        machines.runChecked(
                OPERATOR,
                "echo 'global: {scrape_interval: 3s, evaluation_interval: 1s}' | sudo tee -a /etc/prometheus/prometheus.yml"
                        + " && sudo systemctl restart prometheus prometheus-blackbox-exporter");
    }

    @Test
    void configCheckRunsWithServiceSandboxPermissions(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        machines.upload(DebianPackage.ofThisBuild(), "host1");
        machines.runChecked("host1", PLAIN_INSTALLATION);
        String change = new Procedure(machines, SETTINGS, "Port, heap size and other settings").takeCommand();
        String pid = machines.runChecked("host1", "systemctl show -P MainPID quorumgate");

        machines.runChecked(
                "host1",
                "sudo systemctl kill --signal=HUP quorumgate && sudo install -d -o quorumgate /srv/own"
                        + " && printf '%s\\n' --storage.path=/srv/own '--web.listen-address=:443 # new' | sudo tee -a /etc/quorumgate/flags");
        assertThat(machines.runChecked("host1", "! { " + change + "; }"))
                .contains("PrivateUsers=no", "ReadWritePaths=", "would start empty")
                .doesNotContain("warning: data", "warning: --web", "passed");
        assertThat(machines.runChecked("host1", "systemctl show -P MainPID quorumgate"))
                .isEqualTo(pid);
        assertThat(machines.plainHttpClient("host1").isReady()).isTrue();

        new Procedure(machines, SYSTEMD, "Ports below 1024").runRemaining("host1");
        machines.runChecked("host1", """
                echo '{}' > web.yml
                sudo tee /etc/systemd/system/quorumgate.service.d/own.conf <<END
                [Service]
                ReadWritePaths=/srv/own
                LoadCredential=web.yml:/home/alice/web.yml
                END
                sudo systemctl daemon-reload""");
        machines.runChecked("host1", change + " && curl -sSf localhost:443/-/ready");
        machines.runChecked(
                "host1",
                "echo --web.config.file=/run/credentials/quorumgate.service/web.yml | sudo tee -a /etc/quorumgate/flags");
        assertThat(machines.runChecked("host1", change))
                .as("while the node has the port")
                .contains("in its sandbox", "the check passed");

        // Credentials exist only while the service runs.
        machines.runChecked("host1", "sudo sed -i /credentials/d /etc/quorumgate/flags");
        machines.runChecked(
                "host1",
                "sudo quorumgate backup save own.qgb && sudo systemctl stop quorumgate && sudo rm -r /srv/own && sudo quorumgate backup restore own.qgb && "
                        + change);
        machines.runChecked(
                "host1",
                "sudo systemctl stop quorumgate && sudo chown -R root /srv/own/raft && ! { sudo quorumgate serve --check=config; }");
        assertThat(
                        machines.runChecked(
                                "host1",
                                "sudo sed -i s,/srv/own,/var/tmp/own, /etc/quorumgate/flags && sudo quorumgate serve --check=config"))
                .contains("PrivateTmp=yes");
    }

    @Test
    void nodePersistsDataUnderAnsibleRoleSandbox(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        machines.upload(DebianPackage.ofThisBuild(), "host1");
        machines.runChecked("host1", "sudo QUORUMGATE_START=no apt install ./quorumgate_*.deb");
        machines.runChecked("host1", """
    sudo useradd --system pushgateway
    sudo tee /etc/systemd/system/pushgateway.service <<END
    [Service]
    User=pushgateway
    ExecStart=/usr/bin/quorumgate --web.listen-address=0.0.0.0:9091 --web.telemetry-path=/metrics
    ProtectSystem=strict
    ProtectHome=yes
    NoNewPrivileges=yes
    %sEND
    sudo systemctl start pushgateway
    """.formatted(
                        Guide.readCodeBlock("reference/migration.md", "Sandboxed systemd unit (Ansible role)", "ini")));
        Await.until("the node is ready", machines.plainHttpClient("host1")::isReady);
        assertThat(machines.plainHttpClient("host1").push("/job/kept", "m 1\n").status())
                .isEqualTo(200);

        machines.runChecked("host1", "sudo systemctl restart pushgateway");

        Await.until("the node is ready again", machines.plainHttpClient("host1")::isReady);
        assertThat(machines.plainHttpClient("host1").scrapePushed().text()).contains("job=\"kept\"");
        assertThat(machines.run("host1", "systemctl is-enabled quorumgate").output())
                .as("the package's service, which would take the port after a reboot")
                .contains("disabled");
    }

    @Test
    void configCheckDetectsPortUsedByAnotherProcess(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        machines.upload(DebianPackage.ofThisBuild(), "host1");
        machines.runChecked(
                "host1",
                "sudo apt install prometheus-pushgateway && curl -sSf --retry 9 --retry-connrefused localhost:9091/-/ready"
                        + " && sudo QUORUMGATE_START=no apt install ./quorumgate_*.deb");
        String change = new Procedure(machines, SETTINGS, "Port, heap size and other settings").takeCommand();
        String check = "sudo quorumgate serve --check=config";
        assertThat(machines.runChecked("host1", check))
                .as("before a migration")
                .contains("the check passed")
                .doesNotContain("drop-ins");
        machines.runChecked("host1", "echo --web.listen-address=:9092 | sudo tee /etc/quorumgate/flags && " + change);
        assertThat(machines.runChecked("host1", check))
                .as("while the node has its ports")
                .contains("the check passed");

        machines.runChecked("host1", "sudo truncate -s 0 /etc/quorumgate/flags");

        assertThat(machines.runChecked("host1", "! { " + change + "; }"))
                .contains("--web.listen-address: cannot listen on ':9091': Address already in use");
        machines.runChecked("host1", "curl -sSf localhost:9092/-/ready");

        machines.runChecked("host1", """
                sudo install -D /dev/stdin -m 644 /etc/systemd/system/quorumgate.service.d/own.conf <<'END'
                [Service]
                Environment=TZ=UTC \\
                  QUORUMGATE_WEB_LISTEN_ADDRESS=:9093
                END
                sudo systemctl daemon-reload""");
        assertThat(machines.runChecked("host1", change + " && curl -sSf localhost:9093/-/ready"))
                .contains("drop-ins are not checked");
    }

    /**
     * Asserts that the configuration check rejects settings that would keep the node from restarting, and warns of an
     * unwritable backup path.
     */
    private static void assertRejectsInvalidSettings(Machines machines) throws Exception {
        String change = new Procedure(machines, SETTINGS, "Port, heap size and other settings").takeCommand();
        String pid = machines.runChecked(
                "host1",
                "systemctl show -p MainPID quorumgate; sudo cp -a /etc/quorumgate /etc/default/quorumgate --parents .");
        Map<String, String> errors = new TreeMap<>(Map.of(
                "echo --push.timout=10s | sudo tee -a /etc/quorumgate/flags", "did you mean --push.timeout",
                "echo QUORUMGATE_PUSH_TIMEOUT=soon | sudo tee -a /etc/default/quorumgate", "got 'soon'",
                "echo 'QUORUMGATE_JAVA_OPTS=-Xss2m -Xmx1gb' | sudo tee -a /etc/default/quorumgate", "-Xmx1gb",
                "touch /tmp/web.yml; sudo sed -i s,/etc/quorumgate/web,/tmp/web, /etc/quorumgate/flags", "/tmp/web.yml",
                "sudo chown root /etc/quorumgate/tls/tls.key", "tls.key"));
        for (Map.Entry<String, String> error : errors.entrySet()) {
            machines.runChecked("host1", error.getKey());

            assertThat(machines.runChecked("host1", "! { " + change + "; }")).contains(error.getValue());
            machines.runChecked(
                    "host1",
                    "sudo quorumgate status && sudo cp -a etc/quorumgate /etc && sudo cp etc/default/quorumgate /etc/default");
        }
        assertThat(machines.runChecked("host1", "systemctl show -p MainPID quorumgate"))
                .isEqualTo(pid);
        machines.runChecked("host1", "sudo install -d -o quorumgate /srv/own");
        Map<String, String> warnings = new TreeMap<>(Map.of(
                "--backup.path=/nowhere", "warning: --backup.path: '/nowhere' is not a writable directory",
                "--backup.path=/srv/own", "warning: --backup.path: '/srv/own' is not a writable directory"));
        for (Map.Entry<String, String> warning : warnings.entrySet()) {
            assertThat(machines.runChecked(
                            "host1",
                            "echo " + warning.getKey() + " | sudo tee -a /etc/quorumgate/flags;"
                                    + " sudo quorumgate serve --check=config && sudo cp -a etc/quorumgate /etc"))
                    .contains(warning.getValue());
        }
        assertThat(machines.runChecked(OPERATOR, "sudo quorumgate serve --check=config"))
                .as("before systemd has created the data folder")
                .contains("in its sandbox", "the check passed")
                .doesNotContain("warning");
        machines.runChecked("host1", change);
    }

    @Test
    void upgradesClusterFromPreviousDebianPackageUnderLoad(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        Path oldPackage = DebianPackage.ofPreviousRelease();
        DocumentedCluster cluster = DocumentedCluster.start(machines, oldPackage);
        machines.runChecked(OPERATOR, "rm " + oldPackage.getFileName());
        machines.upload(DebianPackage.ofThisBuild(), OPERATOR);
        cluster.setUpBalancer(BALANCER);
        Scenario scenario = Scenario.startBehindBalancer(run, machines);
        PushLoad load = scenario.startLoad(machines.pushClient(GATEWAY));
        load.awaitMorePushes(PUSHES);

        Procedure upgrade = new Procedure(machines, "docs/operating/upgrades.md", "Upgrading");
        upgrade.runNext(OPERATOR);
        List<String> perHostCommands = upgrade.takeCommands(4);
        upgrade.assertAllCommandsRun();
        for (String host : HOSTS) {
            cluster.runAll(
                    OPERATOR,
                    perHostCommands.stream()
                            .map(line -> line.replace("host1", host))
                            .toList());
            load.awaitMorePushes(PUSHES);
        }

        scenario.stopAndVerify();
        assertThat(machines.runChecked("host2", "sudo quorumgate serve --check=config && sudo quorumgate status"))
                .contains(Build.version())
                .doesNotContain(oldPackage.getFileName().toString().split("_", -1)[1]);
        machines.runChecked(
                OPERATOR, "sudo apt install --reinstall ./quorumgate_*.deb && ! systemctl is-active quorumgate");
    }

    @Test
    void blockedBootstrapReportsCauseAndStillImportsPushgatewayData(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = new DocumentedCluster(machines, DebianPackage.ofThisBuild());
        String doctor = new Procedure(machines, CLUSTERING, "If a node waits").takeCommand();
        machines.runChecked(
                "host1",
                "sudo apt install prometheus-pushgateway && echo 'old 1' | curl -sSf --retry 9 --retry-connrefused"
                        + " --data-binary @- localhost:9091/metrics/job/old && sudo systemctl disable --now prometheus-pushgateway");
        cluster.setUpMember("host1");

        assertThat(machines.runChecked("host1", "systemctl status quorumgate"))
                .contains("Status: \"bootstrap is waiting for");
        assertThat(machines.run("host1", doctor).output())
                .contains("host2:9192", "host3:9192", "refused")
                .doesNotContain("recover");

        machines.runChecked(OPERATOR, "quorumgate tls init --dir=other && quorumgate tls node host2 --dir=other");
        machines.runChecked(OPERATOR, "scp other/host2/* host2: && scp tls/host1/* host3:");
        cluster.setUpMember("host2");
        cluster.setUpMember("host3");

        Await.untilAsserted(
                "doctor names the cause",
                () -> assertThat(machines.run("host1", doctor).output())
                        .containsPattern("host2:9192[^\\n]*is not signed by a CA in"));
        Await.untilAsserted(
                "doctor finds the certificate of another host",
                () -> assertThat(machines.run("host3", doctor).output()).contains("it is not valid for host3"));

        for (String host : List.of("host2", "host3")) {
            machines.runChecked(OPERATOR, "scp tls/" + host + "/* " + host + ":");
            cluster.installFiles(host);
            machines.runChecked(host, "sudo systemctl restart quorumgate");
        }
        machines.awaitReady("host1");
        assertThat(machines.pushClient("host1").scrapePushed().text()).contains("old{instance=\"\",job=\"old\"} 1");
    }

    @Test
    void takeoverKeepsPushgatewaysAddressAndPasswords(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        machines.upload(DebianPackage.ofThisBuild(), "host1");
        String curl = "curl -sSf --retry 60 --retry-delay 1 --retry-connrefused -u batch:secret ";
        machines.runChecked("host1", """
                set -e
                sudo apt install prometheus-pushgateway
                sudo install -D -m 640 -g prometheus /dev/stdin /etc/prometheus/web.yml <<'END'
                basic_auth_users: {batch: $2y$04$UDkUrO2p3Sv.CQsvIVsOB.FmtxwFewtJGvLM1sjdbi.fd6YYVVRlC}
                END
                echo 'ARGS="--web.listen-address=127.0.0.1:9091 --web.config.file=/etc/prometheus/web.yml"' |
                  sudo tee /etc/default/prometheus-pushgateway
                sudo systemctl restart prometheus-pushgateway""");
        machines.runChecked("host1", "echo 'old 1' | " + curl + "--data-binary @- 127.0.0.1:9091/metrics/job/old");

        assertThat(machines.runChecked("host1", "sudo apt install ./quorumgate_*.deb"))
                .contains("/etc/prometheus/web.yml", "Correct them before you stop the Pushgateway");
        machines.runChecked(
                "host1",
                "sudo chgrp quorumgate /etc/prometheus/web.yml && sudo systemctl disable --now prometheus-pushgateway");

        for (int start = 0; start < 2; start++) {
            machines.runChecked("host1", "sudo systemctl restart quorumgate");
            assertThat(machines.runChecked("host1", curl + "127.0.0.1:9091/metrics"))
                    .contains("old{instance=\"\",job=\"old\"} 1", "quorumgate_");
            assertThat(machines.run("host1", "curl -sSf 127.0.0.1:9091/metrics").output())
                    .contains("401");
            for (String port : List.of("9091", "9191", "9192")) {
                assertThat(machines.run("host2", "curl -sS host1:" + port).output())
                        .containsIgnoringCase("connect to");
            }
        }
    }

    @Test
    void growsFromOneNodeToThreeWithoutDataLoss(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = new DocumentedCluster(machines, DebianPackage.ofThisBuild());
        machines.runChecked("host1", PLAIN_INSTALLATION);
        Await.until("the single node is ready", machines.plainHttpClient("host1")::isReady);
        assertThat(machines.plainHttpClient("host1")
                        .push("/job/early", "value 1\n")
                        .status())
                .isEqualTo(200);
        assertThat(machines.run("host2", "curl -sS host1:9192").output()).containsIgnoringCase("connect to");

        Procedure growth = new Procedure(machines, MEMBERS, "From one node to three");
        cluster.installFiles("host1");
        cluster.runAll("host1", growth.takeCommands(2));
        cluster.setUpMember("host2");
        cluster.setUpMember("host3");
        cluster.setUpBalancer(BALANCER);
        Scenario scenario = Scenario.startBehindBalancer(run, machines);
        PushLoad load = scenario.startLoad(machines.pushClient(GATEWAY));

        assertThat(cluster.runAll(OPERATOR, growth.takeCommands(3))).contains("--cluster.join=host2");
        growth.runRemaining("host1");
        load.awaitMorePushes(PUSHES);
        for (String host : List.of("host1", "host2")) {
            cluster.kill(host);
            load.awaitMorePushes(PUSHES);
            machines.runChecked(host, "sudo systemctl start quorumgate && sudo quorumgate health --wait 60s");
        }

        scenario.stopAndVerify();
        assertThat(machines.pushClient("host3").scrapePushed().text()).contains("value{instance=\"\",job=\"early\"} 1");
    }

    @Test
    void serviceInstalledFromTarballReceivesPingsFromSystemdJob(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        Path debian = DebianPackage.ofThisBuild();
        machines.upload(debian.resolveSibling("quorumgate-" + Build.version() + "-linux-x86_64.tar.gz"), BALANCER);
        machines.runChecked(
                BALANCER,
                "tar -xzf quorumgate-*.tar.gz && sudo mv quorumgate-*/ /opt/quorumgate"
                        + " && { [ -d /opt/quorumgate/jre ] || sudo apt install default-jre-headless; }");
        new Procedure(machines, SYSTEMD, "Without the Debian package").runRemaining(BALANCER);
        machines.runChecked(BALANCER, "sudo systemctl enable --now quorumgate");
        machines.runChecked("host1", Guide.readCodeBlock("jobs.md", "Wrap a job", "sh"));
        String unit = Guide.readCodeBlock("jobs.md", "systemd timers", "ini");
        machines.runChecked("host1", "sudo tee /etc/systemd/system/backup.service <<'END'\n" + unit + "\nEND");
        String job =
                "printf '#!/bin/sh\\n%s\\n' | sudo install /dev/stdin /usr/local/bin/backup.sh; sudo systemctl start backup";
        String jobs = "sudo quorumgate job list";

        assertThat(machines.run("host1", job.formatted("exit 3")).succeeded()).isFalse();
        assertThat(machines.runChecked(BALANCER, jobs)).contains("failing", "exit code 3");
        machines.runChecked("host1", job.formatted("true"));
        assertThat(machines.runChecked(BALANCER, jobs)).doesNotContain("failing");
        assertThat(machines.run("host1", job.formatted("kill -9 $$")).succeeded())
                .isFalse();
        assertThat(machines.runChecked(BALANCER, jobs)).contains("failing");

        machines.runChecked(BALANCER, "sudo systemctl stop quorumgate");
        machines.runChecked("host1", job.formatted("true"));
    }
}
