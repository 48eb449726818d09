package dev.quorumgate.clustertests.compatibility;

import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.PROTOBUF;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.UTF_8_NAMES;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.UTF_8_TEXT;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.encodeDelimited;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.nativeHistogram;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushAllMetricTypes;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushUtf8Names;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushedLines;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.requireOk;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.scrapeProtobufSeries;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.scrapePushTimes;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.scrapeSamples;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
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
    void importsAllMetricTypesFromPushgateway(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run, "--web.route-prefix=/some/path", UTF_8_NAMES);
        TestCluster cluster = run.cluster().nodes(3).flags(UTF_8_NAMES).start();
        Gateway quorumgate = cluster.leader().gateway();
        pushAllMetricTypes(pushgateway);
        pushUtf8Names(pushgateway);

        JsonObject report = cluster.cli()
                .runChecked("import", pushgateway.url() + "/", "-o", "json")
                .json();

        assertThat(report.get("stored").getAsInt()).isEqualTo(6);
        assertThat(report.get("refused").getAsInt()).isZero();
        assertThat(parseSkippedItems(report)).containsExactly("groups without any successful push 1");
        List<String> expected = pushedLines(pushgateway.get("/metrics", UTF_8_TEXT));
        assertThat(expected).hasSizeGreaterThan(40);
        assertThat(pushedLines(quorumgate.get("/metrics", UTF_8_TEXT))).isEqualTo(expected);
        assertThat(scrapePushTimes(quorumgate))
                .isEqualTo(scrapePushTimes(pushgateway).stream()
                        .filter(line -> !line.contains("never"))
                        .toList())
                .anyMatch(line -> line.startsWith("push_time_seconds{in=\"it\",instance=\"\",job=\"nothing\"}"));
        assertThat(scrapeProtobufSeries(quorumgate))
                .isEqualTo(scrapeProtobufSeries(pushgateway))
                .hasSizeGreaterThan(7);

        assertThat(cluster.cli().runChecked("import", pushgateway.url()).out())
                .containsPattern("stored +0 groups")
                .containsPattern("unchanged +6 groups")
                .doesNotContain("numbers");

        assertThat(pushedLines(quorumgate.get("/metrics", UTF_8_TEXT))).isEqualTo(expected);
        assertThat(scrapeProtobufSeries(quorumgate)).isEqualTo(scrapeProtobufSeries(pushgateway));
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void importsOnlyMatchingGroupsAndNothingInDryRun(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run);
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway quorumgate = cluster.leader().gateway();
        requireOk(quorumgate.push("/job/etl-1/zone/eu", "m 2\nmore 3\n"));
        for (String group : List.of("/job/etl-1/zone/eu", "/job/etl-2/zone/us", "/job/other")) {
            requireOk(pushgateway.push(group, "m 1\n"));
        }
        requireOk(quorumgate.push("/job/own", "m 2\n"));
        Cli cli = cluster.cli();

        Cli.Result dryRun = cli.runChecked("import", pushgateway.url(), "--match", "job=~\"etl-.*\"", "--dry-run");
        List<String> before = scrapeSamples(quorumgate);
        cli.runChecked("import", pushgateway.url(), "--match", "job=~\"etl-.*\"", "--match", "{zone=\"eu\"}");

        assertThat(dryRun.out())
                .contains("{job=\"etl-1\",zone=\"eu\"}", "{job=\"etl-2\",zone=\"us\"}")
                .containsPattern("would be stored +2 groups")
                .doesNotContain("other");
        assertThat(before).hasSize(3);
        assertThat(scrapeSamples(quorumgate))
                .containsExactlyInAnyOrder(
                        "m{instance=\"\",job=\"etl-1\",zone=\"eu\"} 1", "m{instance=\"\",job=\"own\"} 2");
    }

    @Tag("long")
    @Test
    void doesNotOverwriteGroupWithNewerPush(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run);
        requireOk(pushgateway.push("/job/moved", "m 1\n"));
        requireOk(pushgateway.push("/job/left", "m 1\n"));
        TestCluster cluster = run.cluster().start();
        Gateway quorumgate = cluster.leader().gateway();
        requireOk(quorumgate.push("/job/moved", "m 2\n"));

        Cli.Result result = cluster.cli().runChecked("import", pushgateway.url());

        assertThat(result.out())
                .containsPattern("stored +1 group\\b")
                .containsPattern("pushed here since +1 group\\b")
                .contains("pushed here since, not changed");
        assertThat(scrapeSamples(quorumgate))
                .containsExactlyInAnyOrder("m{instance=\"\",job=\"left\"} 1", "m{instance=\"\",job=\"moved\"} 2");
        cluster.awaitEqualStates();
    }

    /** With its consistency check disabled, a Pushgateway accepts conflicting metrics, and then fails every scrape. */
    @Tag("long")
    @Test
    void importsFromPushgatewayWhoseScrapesFail(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run, "--push.disable-consistency-check");
        TestCluster cluster = run.cluster().nodes(1).start();
        pushgateway.push("/job/a", PROTOBUF, encodeDelimited(nativeHistogram()));
        pushgateway.push("/job/a/of/b", "# TYPE x counter\nx 1\n");
        pushgateway.push("/job/a/of/c", "# TYPE x gauge\nx 2\n");
        assertThat(pushgateway.scrape().status()).isEqualTo(500);

        Cli.Result result = cluster.cli().run("import", pushgateway.url(), "-o", "json");

        assertThat(result.exitCode()).as(result.toString()).isEqualTo(1);
        assertThat(parseSkippedItems(result.json()))
                .contains("exemplars, units, created timestamps, native histograms 1", "native and gauge histograms 1");
        assertThat(result.json().getAsJsonArray("groups").toString())
                .containsPattern("refused: .*collected metric .* it is pushed as");
        assertThat(scrapeSamples(cluster.leader().gateway())).hasSize(1);
        assertThat(scrapePushTimes(cluster.leader().gateway()))
                .as("the refused group leaves nothing")
                .hasSize(4);
    }

    @Tag("long")
    @Test
    void importsWithBasicAuthAndPrivateCa(TestRun run) throws Exception {
        Path directory = run.directory("web");
        Certificates certificates = Certificates.create(directory, "pushgateway=127.0.0.1");
        // The hash is for the password "secret".
        Files.writeString(directory.resolve("web.yml"), """
                tls_server_config: {cert_file: %s, key_file: %s}
                basic_auth_users: {someone: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}
                """.formatted(
                        certificates.certificate("pushgateway"), certificates.key("pushgateway")));
        Path passwordFile = Files.writeString(directory.resolve("right"), "secret\n");
        Path wrongPasswordFile = Files.writeString(directory.resolve("wrong"), "guess\n");
        String url =
                "https://" + Pushgateway.launch(run, "secured", "--web.config.file=" + directory.resolve("web.yml"));
        String ca = "--source-ca-file=" + certificates.ca();
        Cli cli = run.cluster().nodes(1).start().cli();

        Await.until(
                "the Pushgateway lets the right one in",
                () -> cli.run("import", url, ca, "--user=someone", "--password-file=" + passwordFile)
                                .exitCode()
                        == 0);

        assertThat(cli.run("import", url, "--user=someone", "--password-file=" + passwordFile))
                .satisfies(result -> assertFailsWith(result, 7, "--source-ca-file"));
        assertThat(cli.run("import", url, ca, "--user=someone", "--password-file=" + wrongPasswordFile))
                .satisfies(result -> assertFailsWith(result, 7, "401", "--password-file"));
        assertThat(cli.run("import", url.replace("://", "://a:b@"), ca))
                .satisfies(result -> assertFailsWith(result, 2, "--password-file"));
    }

    @Tag("long")
    @Test
    void reportsErrorsWithSpecificExitCodes(TestRun run) throws Exception {
        Gateway pushgateway = Pushgateway.start(run);
        Cli cli = run.cluster().nodes(1).start().cli();

        assertThat(cli.run("import", pushgateway.url() + "/nowhere"))
                .satisfies(result -> assertFailsWith(result, 1, "returns 404", "the URL of a Pushgateway"));
        assertThat(cli.run("import", "http://127.0.0.1:9"))
                .satisfies(result -> assertFailsWith(result, 4, "http://127.0.0.1:9"));
        assertThat(cli.run("import", "127.0.0.1:9091"))
                .satisfies(result -> assertFailsWith(result, 2, "expected http://HOST:PORT"));
        assertThat(cli.run("import", pushgateway.url(), "--match", "job"))
                .satisfies(result -> assertFailsWith(result, 2, "--match", "expected"));
        assertThat(cli.run("import", pushgateway.url(), "--endpoints", "127.0.0.1:9"))
                .satisfies(result -> assertFailsWith(result, 4, "127.0.0.1:9"));
    }

    private static void assertFailsWith(Cli.Result result, int exitCode, String... messages) {
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(exitCode);
        assertThat(result.err()).contains(messages);
        assertThat(result.out()).isEmpty();
    }

    private static List<String> parseSkippedItems(JsonObject report) {
        return StreamSupport.stream(report.getAsJsonArray("left_behind").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(row ->
                        row.get("what").getAsString() + " " + row.get("count").getAsLong())
                .toList();
    }
}
