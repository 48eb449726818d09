package dev.quorumgate.clustertests.compatibility;

import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.PROTOBUF;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.UTF_8_NAMES;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.UTF_8_TEXT;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.delimited;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.families;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.nativeHistogram;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushEveryKind;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushUtf8Names;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushed;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.requireOk;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.samples;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.times;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: an import copies everything from a Pushgateway, and reports the data that it cannot copy.
 *
 * <p>Method: push every metric type to a real Pushgateway 1.11, import, and compare both scrapes line by line.
 */
@ClusterTest
public class ImportTest {
    @Tag("long")
    @Test
    void importsEverythingFromAPushgateway(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run, "--web.route-prefix=/some/path", UTF_8_NAMES);
        TestCluster cluster = run.cluster().nodes(3).flags(UTF_8_NAMES).start();
        Gateway quorumgate = cluster.leader().gateway();
        pushEveryKind(pushgateway);
        pushUtf8Names(pushgateway);

        JsonObject report = cluster.cli()
                .require("import", pushgateway.url() + "/", "-o", "json")
                .json();

        assertThat(report.get("stored").getAsInt()).isEqualTo(6);
        assertThat(report.get("refused").getAsInt()).isZero();
        assertThat(leftBehind(report)).containsExactly("groups without any successful push 1");
        List<String> wanted = pushed(pushgateway.get("/metrics", UTF_8_TEXT));
        assertThat(wanted).hasSizeGreaterThan(40);
        assertThat(pushed(quorumgate.get("/metrics", UTF_8_TEXT))).isEqualTo(wanted);
        assertThat(times(quorumgate))
                .isEqualTo(times(pushgateway).stream()
                        .filter(line -> !line.contains("never"))
                        .toList())
                .anyMatch(line -> line.startsWith("push_time_seconds{in=\"it\",instance=\"\",job=\"nothing\"}"));
        assertThat(families(quorumgate)).isEqualTo(families(pushgateway)).hasSizeGreaterThan(7);

        assertThat(cluster.cli().require("import", pushgateway.url()).out())
                .containsPattern("stored +0 groups")
                .containsPattern("unchanged +6 groups")
                .doesNotContain("numbers");

        assertThat(pushed(quorumgate.get("/metrics", UTF_8_TEXT))).isEqualTo(wanted);
        assertThat(families(quorumgate)).isEqualTo(families(pushgateway));
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void selectsAndChecksGroupsBeforeStoringAny(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run);
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway quorumgate = cluster.leader().gateway();
        requireOk(quorumgate.push("/job/etl-1/zone/eu", "m 2\nmore 3\n"));
        for (String group : List.of("/job/etl-1/zone/eu", "/job/etl-2/zone/us", "/job/other")) {
            requireOk(pushgateway.push(group, "m 1\n"));
        }
        requireOk(quorumgate.push("/job/own", "m 2\n"));
        Cli cli = cluster.cli();

        Cli.Result tried = cli.require("import", pushgateway.url(), "--match", "job=~\"etl-.*\"", "--dry-run");
        List<String> before = samples(quorumgate);
        cli.require("import", pushgateway.url(), "--match", "job=~\"etl-.*\"", "--match", "{zone=\"eu\"}");

        assertThat(tried.out())
                .contains("{job=\"etl-1\",zone=\"eu\"}", "{job=\"etl-2\",zone=\"us\"}")
                .containsPattern("would be stored +2 groups")
                .doesNotContain("other");
        assertThat(before).hasSize(3);
        assertThat(samples(quorumgate))
                .containsExactlyInAnyOrder(
                        "m{instance=\"\",job=\"etl-1\",zone=\"eu\"} 1", "m{instance=\"\",job=\"own\"} 2");
    }

    @Tag("long")
    @Test
    void keepsAGroupPushedSince(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run);
        requireOk(pushgateway.push("/job/moved", "m 1\n"));
        requireOk(pushgateway.push("/job/left", "m 1\n"));
        TestCluster cluster = run.cluster().start();
        Gateway quorumgate = cluster.leader().gateway();
        requireOk(quorumgate.push("/job/moved", "m 2\n"));

        Cli.Result result = cluster.cli().require("import", pushgateway.url());

        assertThat(result.out())
                .containsPattern("stored +1 group\\b")
                .containsPattern("pushed here since +1 group\\b")
                .contains("pushed here since, not changed");
        assertThat(samples(quorumgate))
                .containsExactlyInAnyOrder("m{instance=\"\",job=\"left\"} 1", "m{instance=\"\",job=\"moved\"} 2");
        cluster.awaitEqualStates();
    }

    /** With its consistency check disabled, a Pushgateway accepts conflicting metrics, and then fails every scrape. */
    @Tag("long")
    @Test
    void importsFromAPushgatewayWhoseScrapesFail(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run, "--push.disable-consistency-check");
        TestCluster cluster = run.cluster().nodes(1).start();
        pushgateway.push("/job/a", PROTOBUF, delimited(nativeHistogram()));
        pushgateway.push("/job/a/of/b", "# TYPE x counter\nx 1\n");
        pushgateway.push("/job/a/of/c", "# TYPE x gauge\nx 2\n");
        assertThat(pushgateway.scrape().status()).isEqualTo(500);

        Cli.Result result = cluster.cli().run("import", pushgateway.url(), "-o", "json");

        assertThat(result.exitCode()).as(result.toString()).isEqualTo(1);
        assertThat(leftBehind(result.json()))
                .contains("exemplars, units, created timestamps, native histograms 1", "native and gauge histograms 1");
        assertThat(result.json().getAsJsonArray("groups").toString())
                .containsPattern("refused: .*collected metric .* it is pushed as");
        assertThat(samples(cluster.leader().gateway())).hasSize(1);
        assertThat(times(cluster.leader().gateway()))
                .as("the refused group leaves nothing")
                .hasSize(4);
    }

    @Tag("long")
    @Test
    void importsWithAPasswordAndAPrivateCertificate(TestRun run) throws Exception {
        Path directory = run.directory("web");
        Certificates certificates = Certificates.make(directory, "pushgateway=127.0.0.1");
        // The hash is for the password "secret".
        Files.writeString(directory.resolve("web.yml"), """
                tls_server_config: {cert_file: %s, key_file: %s}
                basic_auth_users: {someone: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}
                """.formatted(
                        certificates.certificate("pushgateway"), certificates.key("pushgateway")));
        Path right = Files.writeString(directory.resolve("right"), "secret\n");
        Path wrong = Files.writeString(directory.resolve("wrong"), "guess\n");
        String url =
                "https://" + Pushgateway.launch(run, "secured", "--web.config.file=" + directory.resolve("web.yml"));
        String ca = "--source-ca-file=" + certificates.ca();
        Cli cli = run.cluster().nodes(1).start().cli();

        Waiting.until(
                "the Pushgateway lets the right one in",
                () -> cli.run("import", url, ca, "--user=someone", "--password-file=" + right)
                                .exitCode()
                        == 0);

        assertThat(cli.run("import", url, "--user=someone", "--password-file=" + right))
                .satisfies(result -> ends(result, 7, "--source-ca-file"));
        assertThat(cli.run("import", url, ca, "--user=someone", "--password-file=" + wrong))
                .satisfies(result -> ends(result, 7, "401", "--password-file"));
        assertThat(cli.run("import", url.replace("://", "://a:b@"), ca))
                .satisfies(result -> ends(result, 2, "--password-file"));
    }

    @Tag("long")
    @Test
    void reportsErrorsWithAnExitCode(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run);
        Cli cli = run.cluster().nodes(1).start().cli();

        assertThat(cli.run("import", pushgateway.url() + "/nowhere"))
                .satisfies(result -> ends(result, 1, "returns 404", "the URL of a Pushgateway"));
        assertThat(cli.run("import", "http://127.0.0.1:9")).satisfies(result -> ends(result, 4, "http://127.0.0.1:9"));
        assertThat(cli.run("import", "127.0.0.1:9091"))
                .satisfies(result -> ends(result, 2, "expected http://HOST:PORT"));
        assertThat(cli.run("import", pushgateway.url(), "--match", "job"))
                .satisfies(result -> ends(result, 2, "--match", "expected"));
        assertThat(cli.run("import", pushgateway.url(), "--endpoints", "127.0.0.1:9"))
                .satisfies(result -> ends(result, 4, "127.0.0.1:9"));
    }

    private static void ends(Cli.Result result, int exitCode, String... words) {
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(exitCode);
        assertThat(result.err()).contains(words);
        assertThat(result.out()).isEmpty();
    }

    private static List<String> leftBehind(JsonObject report) {
        return StreamSupport.stream(report.getAsJsonArray("left_behind").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(row ->
                        row.get("what").getAsString() + " " + row.get("count").getAsLong())
                .toList();
    }
}
