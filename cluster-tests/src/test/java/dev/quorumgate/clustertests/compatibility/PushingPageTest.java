package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Goal: the examples in {@code docs/pushing.md} work.
 *
 * <p>Method: run each example with its real client library, replacing only the address.
 */
@ClusterTest
@Tag("long")
class PushingPageTest {
    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static Gateway node;

    @BeforeAll
    static void startNode(TestRun run) throws Exception {
        node = run.cluster().nodes(1).start().leader().gateway();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"sh, push.sh", "python, push.py", "go, push.go", "java, Push.java", "js, push.js"})
    void eachExampleProducesDocumentedScrape(String language, String file, @TempDir Path directory) throws Exception {
        Shell.runChecked(List.of("curl", "-fsS", "-X", "DELETE", node.url() + "/metrics/job/etl/instance/db-1"));
        assertThat(node.scrapePushed().text()).doesNotContain("etl_rows");

        Shell.Result result = ClientTools.runSource(Files.writeString(directory.resolve(file), readExample(language)));

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(node.scrapePushed().text()).contains(readExample("text"));
    }

    @ParameterizedTest(name = "exit code {0}")
    @ValueSource(ints = {0, 3})
    void cronJobExampleReportsMetricsAndExitCode(int code, @TempDir Path directory) throws Exception {
        Path job = Files.writeString(
                directory.resolve("backup.sh"),
                "#!/bin/sh\necho backup_bytes 7 >\"$QUORUMGATE_METRICS\"\nexit " + code);
        Files.setPosixFilePermissions(job, PosixFilePermissions.fromString("rwx------"));

        Shell.Result result = Shell.run(
                Stream.concat(Stream.of("env"), readCronJobCommand().stream()).toList(),
                Wrapper.environment("", directory),
                "");

        assertThat(result.exitCode()).as(result.output()).isEqualTo(code);
        assertThat(result.output()).doesNotContain("warning", "curl:");
        assertThat(node.scrapePushed().text().lines())
                .contains(
                        "backup_bytes{instance=\"\",job=\"backup\"} 7",
                        "quorumgate_last_run_exit_code{instance=\"\",job=\"backup\"} " + code);
    }

    private static List<String> readCronJobCommand() throws IOException {
        Gson gson = new Gson();
        JsonObject section =
                gson.toJsonTree(new Yaml().load(readExample("yaml"))).getAsJsonObject();
        for (String key : List.of("spec", "jobTemplate", "spec", "template", "spec")) {
            section = section.getAsJsonObject(key);
        }
        JsonObject container = section.getAsJsonArray("containers").get(0).getAsJsonObject();
        return List.of(gson.fromJson(container.get("command"), String[].class));
    }

    private static String readExample(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Build.root().resolve("docs/pushing.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1)
                .replaceAll("\\w+:9091", URI.create(node.url()).getAuthority());
    }
}
