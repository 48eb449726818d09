package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: the recipes in {@code docs/reference/frameworks.md} work.
 *
 * <p>Method: runs each recipe with the real framework, replacing only the gateway address.
 */
@ClusterTest
@Tag("long")
class FrameworksTest {
    private static final Pattern YAML = Pattern.compile("(?s)```yaml\n(.*?)```");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A node configured with a recipe's rules, and the recipe's framework settings file. */
    private record Recipe(Gateway node, Path settings) {
        static Recipe start(TestRun run, String heading, String file) throws Exception {
            String page = Files.readString(Build.root().resolve("docs/reference/frameworks.md"));
            List<String> blocks = YAML.matcher(page.substring(page.indexOf("## " + heading)))
                    .results()
                    .map(block -> block.group(1))
                    .toList();
            TestCluster cluster = run.cluster().nodes(1).start();
            cluster.cli().applyRules(blocks.get(1));
            Gateway node = cluster.leader().gateway();
            Path settings = Files.createDirectories(run.directory("settings")).resolve(file);
            Files.writeString(
                    settings, blocks.get(0).replace("gateway:9091", node.url().replace("http://", "")));
            return new Recipe(node, settings);
        }

        NodeProcess startFlink(TestRun run) throws Exception {
            NodeProcess flink = run.newProcess(
                    "flink", ClientTools.frameworkCommand("flink", "Flink", String.valueOf(settings.getParent()), "4"));
            flink.start();
            return flink;
        }

        void runSpring(boolean fails) throws Exception {
            Shell.Result result = Shell.run(ClientTools.frameworkCommand(
                    "spring", "SpringBatch", "--spring.config.location=" + settings, "--fail=" + fails));
            assertThat(result.succeeded()).as(result.output()).isEqualTo(!fails);
        }

        /** Returns the sum of all series of a metric. */
        double sumSeries(String name) throws Exception {
            return node.scrapePushed()
                    .text()
                    .lines()
                    .filter(line -> line.startsWith(name + "{"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }

        JsonObject fetchOnlyJob() throws Exception {
            JsonArray jobs = JsonParser.parseString(node.get("/api/v2/jobs").text())
                    .getAsJsonObject()
                    .getAsJsonArray("jobs");
            assertThat(jobs).hasSize(1);
            return jobs.get(0).getAsJsonObject();
        }

        void assertJobState(String state) throws Exception {
            JsonObject job = fetchOnlyJob();
            assertThat(job.get("state").getAsString()).as("%s", job).isEqualTo(state);
            assertThat(job.getAsJsonArray("warnings")).isEmpty();
        }

        void await(String description, Callable<Boolean> condition) {
            Awaitility.await(description)
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(condition);
        }
    }

    @Test
    void groupOfKilledFlinkProcessExpires(TestRun run) throws Exception {
        Recipe recipe = Recipe.start(run, "Flink with the Pushgateway reporter", "config.yaml");
        NodeProcess flink = recipe.startFlink(run);

        recipe.await(
                "all rows are counted", () -> recipe.sumSeries("flink_taskmanager_job_task_operator_rows") == 1000);
        assertThat(recipe.sumSeries("flink_taskmanager_job_task_operator_rowSize_count"))
                .isEqualTo(1000);
        flink.kill();

        recipe.await("the group has expired", () -> recipe.sumSeries("push_time_seconds") == 0);
        assertThat(recipe.node.get("/api/v2/jobs").text())
                .doesNotContain("\"state\":\"overdue\"", "\"state\":\"failing\"");
    }

    @Test
    void flinkCountsEachRowOnceOverOtlp(TestRun run) throws Exception {
        Recipe recipe = Recipe.start(run, "Flink with OTLP", "config.yaml");
        recipe.startFlink(run);

        recipe.await(
                "all rows are counted",
                () -> recipe.sumSeries("flink_taskmanager_job_task_operator_rows_total") >= 1000);
        double lastPushTime = recipe.sumSeries("push_time_seconds");
        recipe.await("Flink has exported twice more", () -> recipe.sumSeries("push_time_seconds") > lastPushTime + 15);

        assertThat(recipe.sumSeries("flink_taskmanager_job_task_operator_rows_total"))
                .isEqualTo(1000);
        assertThat(recipe.sumSeries("flink_taskmanager_job_task_operator_rowSize_count"))
                .isEqualTo(1000);
        assertThat(recipe.sumSeries("flink_taskmanager_job_task_operator_rowSize_sum"))
                .isEqualTo(8000);
        assertThat(recipe.fetchOnlyJob().getAsJsonArray("warnings")).isEmpty();
        assertThat(recipe.fetchOnlyJob().getAsJsonArray("runs")).hasSize(1);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the Pushgateway reporter, 1000", "OTLP, 3000"})
    void springBatchReportsRowCountAndLastRunResult(String exporter, int rows, TestRun run) throws Exception {
        Recipe recipe = Recipe.start(run, "Spring Batch with " + exporter, "application.yml");

        recipe.runSpring(false);
        recipe.assertJobState("ok");
        recipe.runSpring(true);
        recipe.assertJobState("failing");
        recipe.runSpring(false);
        recipe.assertJobState("ok");

        assertThat(recipe.sumSeries("rows_total")).isEqualTo(rows);
    }
}
