package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientSettings;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: common Pushgateway clients work unchanged with any node.
 *
 * <p>Method: each client pushes to one node in its typical way, and the test checks the scrape of another node. The
 * client programs are in {@code src/test/clients}. {@link SecuredClientsTest} runs them with TLS and basic auth.
 */
@ClusterTest
class RealClientsTest {
    /** A label value with special characters that must not be interpreted as URL path syntax. */
    private static final String CITY = "Zürich,100%😀";

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static ClientSettings pushTarget;

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static Gateway scrapeTarget;

    /** The push formats of the client_java exporter, named as in that library. */
    private enum JavaFormat {
        PROMETHEUS_PROTOBUF("java-protobuf"),
        PROMETHEUS_TEXT("java-text");

        private final String job;

        JavaFormat(String job) {
            this.job = job;
        }
    }

    @BeforeAll
    static void startCluster(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        pushTarget =
                ClientSettings.ofPlainHttp(cluster.followers().get(0).gateway().url());
        scrapeTarget = cluster.followers().get(1).gateway();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("commonShellCommands")
    void acceptsCommonCurlCommands(String name, String line, String expected) throws Exception {
        Shell.Result result = ClientTools.runShell(pushTarget, line);

        assertThat(result.output()).isEmpty();
        assertThat(result.succeeded()).isTrue();
        assertThat(scrapePushedLines()).contains(expected.split("\n", -1));
    }

    static Stream<Arguments> commonShellCommands() {
        return Stream.of(
                Arguments.of(
                        "piped echo",
                        "echo \"some_metric 3.14\" | curl --data-binary @- $URL/metrics/job/echo",
                        "some_metric{instance=\"\",job=\"echo\"} 3.14"),
                Arguments.of("here-document, TYPE before HELP", """
                        cat <<EOF | curl --data-binary @- $URL/metrics/job/here/instance/some_instance
                        # TYPE here_metric counter
                        here_metric{label="val1"} 42
                        # TYPE another_metric gauge
                        # HELP another_metric Just an example.
                        another_metric 2398.283
                        EOF
                        """, """
                        # HELP another_metric Just an example.
                        # TYPE another_metric gauge
                        another_metric{instance="some_instance",job="here"} 2398.283
                        # TYPE here_metric counter
                        here_metric{instance="some_instance",job="here",label="val1"} 42"""),
                Arguments.of(
                        "double slash from a URL that ends in one",
                        "echo \"slash_metric 1\" | curl --data-binary @- $URL//metrics/job/slash",
                        "slash_metric{instance=\"\",job=\"slash\"} 1"),
                Arguments.of(
                        "upload of a file",
                        "f=$(mktemp) && echo \"file_metric 2\" > $f && curl -sS -T $f $URL/metrics/job/file; rm $f",
                        "file_metric{instance=\"\",job=\"file\"} 2"),
                Arguments.of(
                        "PUT with a request method and a job in base64",
                        "printf 'base64_metric 3\\n' | curl -sSf -X PUT --data-binary @-"
                                + " $URL/metrics/job@base64/YS9i/path@base64/L3Zhci90bXA=",
                        "base64_metric{instance=\"\",job=\"a/b\",path=\"/var/tmp\"} 3"),
                Arguments.of(
                        "compressed",
                        "echo \"gzip_metric 4\" | gzip | curl -sSf -H 'Content-Encoding: gzip' --data-binary @-"
                                + " $URL/metrics/job/gzip",
                        "gzip_metric{instance=\"\",job=\"gzip\"} 4"),
                Arguments.of(
                        "chunked, from a program that goes on writing",
                        "(echo \"chunk_metric 5\"; echo \"chunk_metric2 6\") | curl -sSf -X POST -H"
                                + " 'Transfer-Encoding: chunked' -T - $URL/metrics/job/chunk",
                        "chunk_metric{instance=\"\",job=\"chunk\"} 5\nchunk_metric2{instance=\"\",job=\"chunk\"} 6"),
                Arguments.of(
                        "a body so large that curl asks first",
                        "(for i in $(seq 30000); do echo \"large_metric{i=\\\"$i\\\",text=\\\"aaaaaaaaaaaaaaaaaaaa\\\"} $i\";"
                                + " done) | curl -sSf --data-binary @- $URL/metrics/job/large",
                        "large_metric{i=\"30000\",instance=\"\",job=\"large\",text=\"aaaaaaaaaaaaaaaaaaaa\"} 30000"));
    }

    @Test
    void deletesGroupWithCurl() throws Exception {
        String push = "echo \"gone_metric 1\" | curl -sSf --data-binary @- $URL/metrics/job/gone/instance/i";
        assertThat(ClientTools.runShell(pushTarget, push).succeeded()).isTrue();
        assertThat(scrapePushedLines()).contains("gone_metric{instance=\"i\",job=\"gone\"} 1");

        Shell.Result result = ClientTools.runShell(
                pushTarget, "curl -sS -o /dev/null -w '%{http_code}' -X DELETE $URL/metrics/job/gone/instance/i");

        assertThat(result.output()).isEqualTo("202");
        assertThat(scrapeJobSamples("gone")).isEmpty();
    }

    @Test
    void parseErrorSuggestsCurlDataBinaryOption() throws Exception {
        Shell.Result result = ClientTools.runShell(
                pushTarget, "curl -sS -w '%{http_code}' -d '# TYPE m gaugem 1' $URL/metrics/job/wrong");

        assertThat(result.output())
                .startsWith("text format parsing error in line 1: unexpected end of input stream\n")
                .contains("--data-binary")
                .endsWith("\n400");
    }

    @ParameterizedTest
    @CsvSource({"python, host+1", "python-new, host 1"}) // older versions encode a space in the path as a plus
    void supportsPythonClient(String version, String instance) throws Exception {
        String labels = "city=\"" + CITY + "\",instance=\"" + instance + "\",job=\"python\"";
        String trailingLabels = ",none=\"\",path=\"/var/tmp\"";

        assertSucceeds(ClientTools.runPythonClient(version, pushTarget, "push"));
        assertThat(scrapeJobSamples("python"))
                .containsEntry("py_last_success_unixtime{" + labels + trailingLabels + "}", 1.5e9)
                .containsEntry("py_records_total{" + labels + ",kind=\"a\\\"b\\\\c\\nd\"" + trailingLabels + "}", 3.0)
                .containsEntry("py_duration_seconds_count{" + labels + trailingLabels + "}", 2.0)
                .containsEntry("py_duration_seconds_sum{" + labels + trailingLabels + "}", 6.0)
                .containsEntry("py_size_bytes_bucket{" + labels + trailingLabels + ",le=\"100\"}", 1.0)
                .containsEntry("py_size_bytes_bucket{" + labels + trailingLabels + ",le=\"+Inf\"}", 1.0)
                .containsEntry("py_build_info{" + labels + trailingLabels + ",version=\"1.2\"}", 1.0);

        assertSucceeds(ClientTools.runPythonClient(version, pushTarget, "pushadd"));
        assertThat(scrapeJobSamples("python"))
                .containsEntry("py_more{" + labels + trailingLabels + "}", 7.0)
                .containsEntry("py_last_success_unixtime{" + labels + trailingLabels + "}", 1.5e9);

        Shell.Result refused = ClientTools.runPythonClient(version, pushTarget, "refused");
        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(1);
        assertThat(refused.output()).contains("HTTP Error 400");

        assertSucceeds(ClientTools.runPythonClient(version, pushTarget, "delete"));
        assertThat(scrapeJobSamples("python")).isEmpty();
    }

    @Test
    void supportsNodeJsClient() throws Exception {
        String labels = "city=\"" + CITY + "\",instance=\"host 1\",job=\"node\"";
        String trailingLabels = ",path=\"/var/tmp\"";

        assertThat(ClientTools.runNodeJsClient(pushTarget, "push").output()).isEqualTo("200\n");
        assertThat(scrapeJobSamples("node"))
                .containsEntry("node_temperature{" + labels + trailingLabels + ",room=\"kitchen \\\"1\\\"\"}", 21.5)
                .containsEntry("node_requests_total{" + labels + trailingLabels + "}", 3.0)
                .containsEntry("node_size_bucket{" + labels + trailingLabels + ",le=\"100\"}", 1.0)
                .containsEntry("node_time{" + labels + trailingLabels + ",quantile=\"0.5\"}", 2.0);

        assertThat(ClientTools.runNodeJsClient(pushTarget, "pushAdd").output()).isEqualTo("200\n");
        assertThat(scrapeJobSamples("node"))
                .containsEntry("node_more{" + labels + trailingLabels + "}", 7.0)
                .containsEntry("node_requests_total{" + labels + trailingLabels + "}", 3.0);

        Shell.Result refused = ClientTools.runNodeJsClient(pushTarget, "refused");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("status 400").contains("is not a HISTOGRAM");

        assertThat(ClientTools.runNodeJsClient(pushTarget, "delete").output()).isEqualTo("202\n");
        assertThat(scrapeJobSamples("node")).isEmpty();
    }

    @Test
    @Tag("long")
    void acceptsIndentedBodyFromAxios() throws Exception {
        assertThat(ClientTools.runNodeJsClient(pushTarget, "axios").output()).isEqualTo("200\n");

        assertThat(scrapeJobSamples("axios"))
                .containsEntry("axios_temperature{instance=\"1\",job=\"axios\",room=\"kitchen\"}", 21.5)
                .containsEntry("axios_plain{instance=\"1\",job=\"axios\"}", 3.0);
    }

    @ParameterizedTest
    @EnumSource
    void supportsJavaExporter(JavaFormat format) throws Exception {
        String labels = "city=\"" + CITY + "\",instance=\"host+1\",job=\"" + format.job + "\"";
        String trailingLabels = ",none=\"\",path=\"/var/tmp\"";

        assertSucceeds(ClientTools.runJavaClient("exporter", "Exporter", pushTarget, format.name(), "push"));
        assertThat(scrapeJobSamples(format.job))
                .containsEntry("java_last_success{" + labels + trailingLabels + "}", 1.5e9)
                .containsEntry("java_records_total{" + labels + ",kind=\"a\\\"b\\\\c\\nd\"" + trailingLabels + "}", 3.0)
                .containsEntry("java_duration_seconds{" + labels + trailingLabels + ",quantile=\"0.5\"}", 2.0)
                .containsEntry("java_size_bytes_bucket{" + labels + trailingLabels + ",le=\"100\"}", 1.0)
                .containsEntry("java_size_bytes_sum{" + labels + trailingLabels + "}", 50.0)
                .containsEntry("java_native_bytes_count{" + labels + trailingLabels + "}", 3.0);

        assertSucceeds(ClientTools.runJavaClient("exporter", "Exporter", pushTarget, format.name(), "pushAdd"));
        assertThat(scrapeJobSamples(format.job))
                .containsEntry("java_more{" + labels + trailingLabels + "}", 7.0)
                .containsEntry("java_last_success{" + labels + trailingLabels + "}", 1.5e9);

        Shell.Result refused = ClientTools.runJavaClient("exporter", "Exporter", pushTarget, format.name(), "refused");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("400").contains("is not a HISTOGRAM");

        assertSucceeds(ClientTools.runJavaClient("exporter", "Exporter", pushTarget, format.name(), "delete"));
        assertThat(scrapeJobSamples(format.job)).isEmpty();
    }

    @Test
    @Tag("long")
    void supportsLegacyJavaSimpleclient() throws Exception {
        String labels = "{city=\"" + CITY + "\",instance=\"host+1\",job=\"simple\",none=\"\",path=\"/var/tmp\"}";

        assertSucceeds(ClientTools.runJavaClient("simpleclient", "Simpleclient", pushTarget, "push"));
        assertThat(scrapeJobSamples("simple"))
                .containsEntry("simple_last_success" + labels, 1.5e9)
                .containsEntry("simple_records_total" + labels, 3.0)
                .containsEntry("simple_duration_sum" + labels, 2.0)
                .containsEntry("simple_size_bucket" + labels.replace("}", ",le=\"100\"}"), 1.0);

        assertSucceeds(ClientTools.runJavaClient("simpleclient", "Simpleclient", pushTarget, "pushAdd"));
        assertThat(scrapeJobSamples("simple"))
                .containsEntry("simple_more" + labels, 7.0)
                .containsEntry("simple_records_total" + labels, 3.0);

        Shell.Result refused = ClientTools.runJavaClient("simpleclient", "Simpleclient", pushTarget, "refused");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("400").contains("is not a HISTOGRAM");

        assertSucceeds(ClientTools.runJavaClient("simpleclient", "Simpleclient", pushTarget, "delete"));
        assertThat(scrapeJobSamples("simple")).isEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"protobuf", "text"})
    void supportsGoClient(String format) throws Exception {
        String job = "go-" + format;
        String labels = "city=\"" + CITY + "\",instance=\"host+1\",job=\"" + job + "\"";
        String trailingLabels = ",none=\"\",path=\"/var/tmp\"";

        assertSucceeds(ClientTools.runGoClient(pushTarget, format, "push"));
        assertThat(scrapeJobSamples(job))
                .containsEntry("go_last_success{" + labels + trailingLabels + "}", 1.5e9)
                .containsEntry(
                        "go_records_total{city=\"" + CITY + "\",instance=\"host+1\",job=\"" + job
                                + "\",kind=\"a\\\"b\\\\c\\nd\"" + trailingLabels + "}",
                        3.0)
                .containsEntry("go_duration_seconds{" + labels + trailingLabels + ",quantile=\"0.5\"}", 2.0)
                .containsEntry("go_size_bytes_bucket{" + labels + trailingLabels + ",le=\"100\"}", 1.0)
                .containsEntry("go_native_bytes_count{" + labels + trailingLabels + "}", 1.0);

        assertSucceeds(ClientTools.runGoClient(pushTarget, format, "add"));
        assertThat(scrapeJobSamples(job))
                .containsEntry("go_more{" + labels + trailingLabels + "}", 7.0)
                .containsEntry("go_last_success{" + labels + trailingLabels + "}", 1.5e9);

        Shell.Result refused = ClientTools.runGoClient(pushTarget, format, "refused");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("400").contains("is not a HISTOGRAM");

        assertSucceeds(ClientTools.runGoClient(pushTarget, format, "delete"));
        assertThat(scrapeJobSamples(job)).isEmpty();
    }

    private static void assertSucceeds(Shell.Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static String[] scrapePushedLines() throws Exception {
        Response scrape = scrapeTarget.scrapePushed();
        assertThat(scrape.status()).isEqualTo(200);
        return scrape.text().split("\n", -1);
    }

    private static Map<String, Double> scrapeJobSamples(String job) throws Exception {
        return Exposition.parse(String.join("\n", scrapePushedLines())).samples().entrySet().stream()
                .filter(sample -> sample.getKey().contains("job=\"" + job + "\""))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
