package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.CronDaemon;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import dev.quorumgate.clustertests.wiring.InProcessCli;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the guide's crontab line reports to a secured cluster, and the reference's examples are one check with one run.
 */
@ClusterTest
@Tag("long")
class WrappedJobsTest {
    private static final String USERS =
            "basic_auth_users: {batch: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}\n";

    @Test
    void cronAndAnOtlpSdkReportToASecuredCluster(TestRun run) throws Exception {
        CronDaemon.assumeAvailable();
        Path host = run.directory("host");
        InProcessCli.OFFLINE.runChecked("tls", "init", "--dir=" + host);
        InProcessCli.OFFLINE.runChecked("tls", "node", "member", "--dir=" + host);
        Path web = Files.writeString(
                host.resolve("web.yml"),
                USERS + "tls_server_config: {cert_file: member/tls.crt, key_file: member/tls.key}\n");
        TestCluster cluster = run.cluster()
                .flags("--cluster.tls-dir=" + host.resolve("member"), "--web.config.file=" + web)
                .build();
        cluster.startAll();
        String url = "https://" + cluster.node("n1").address().http();
        Gateway other = Gateway.withTlsAndAuth(
                URI.create("https://" + cluster.node("n2").address().http()), "batch:secret");
        Await.until("the cluster is ready", other::isReady);
        String config = Guide.readCodeBlock("jobs.md", "With TLS and a password", "text")
                .replace("https://gateway:9091", url)
                .replace("/etc/ssl/gateway-ca.crt", host.resolve("ca.crt").toString());
        Path file = Files.writeString(host.resolve("run.conf"), config.replace("BATCH_PASSWORD", "secret"));
        Path outdated = Files.writeString(host.resolve("old.conf"), config);
        Shell.runChecked(List.of(
                "sh",
                "-c",
                "printf '#!/bin/sh\\necho disk full; exit 2\\n' | install /dev/stdin $0/backup.sh",
                host.toString()));
        CronDaemon.start(
                run,
                "PATH=%s:%s:/usr/bin:/bin\nQUORUMGATE_RUN_CONFIG=%s\n%s\n"
                        .formatted(
                                host,
                                Wrapper.FILE.getParent(),
                                file,
                                Guide.readCodeBlock("jobs.md", "Wrap a job", "crontab")
                                        .strip()
                                        .replace("0 3 * * *", "* * * * * root")));
        Path exporter = Files.writeString(
                host.resolve("etl.py"),
                Guide.readCodeBlock("opentelemetry.md", "Configure the SDK", "python") + "raise SystemExit(1)\n");

        Wrapper.run(
                "",
                "etl --config " + file + " --label 'path=/var/a b' --otlp",
                ClientTools.fetchLibrary("otel-python") + "/bin/python " + exporter);
        Wrapper.run("", "settle --config " + file + " --every 1s --grace 1s", "true");
        Shell.Result lockedOut = Wrapper.run("", "settle --config " + outdated, "true");

        assertThat(other.scrapePushed().text()).contains("rows_total{instance=\"\",job=\"etl\",path=\"/var/a b\"} 42");
        assertOneRun(other, "failing");
        assertThat(lockedOut.output()).hasLineCount(1).contains("status 401");
        Await.until(
                "another member's alert names the rejection",
                () -> other.scrape().text().contains("rejected with status 401"));
        await().atMost(Duration.ofMinutes(3))
                .until(() -> other.get("/api/v2/jobs?job=backup").text().contains("disk full"));
    }

    @Test
    void thePythonExamplePushesToTheWrappersCheck(TestRun run) throws Exception {
        Gateway gateway = run.cluster().startSingle("n1").gateway();
        Path program = Files.writeString(
                run.directory("host").resolve("etl.py"),
                Guide.readCodeBlock("reference/wrapper.md", "Jobs that push or export", "python"));

        Shell.Result result = Wrapper.run(
                gateway.url(),
                "etl --every 1h --label 'path=/var/a b' --label instance=db-1",
                "PYTHONPATH=" + ClientTools.fetchLibrary("python") + " python3 " + program);

        assertThat(result.output()).isEmpty();
        assertThat(gateway.scrapePushed().text())
                .contains("etl_rows{instance=\"db-1\",job=\"etl\",path=\"/var/a b\"} 42");
        assertOneRun(gateway, "ok");
    }

    private static void assertOneRun(Gateway gateway, String state) throws Exception {
        JsonObject job = JsonParser.parseString(
                        gateway.get("/api/v2/jobs?job=etl").text())
                .getAsJsonObject()
                .getAsJsonArray("jobs")
                .get(0)
                .getAsJsonObject();
        assertThat(job.get("state").getAsString()).isEqualTo(state);
        assertThat(job.getAsJsonArray("checks")).hasSize(1);
        assertThat(job.getAsJsonArray("runs")).hasSize(1);
    }
}
