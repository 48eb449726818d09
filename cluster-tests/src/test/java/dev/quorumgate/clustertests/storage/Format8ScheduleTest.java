package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.state.command.LogFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: log format 8 stored a ping's schedule for the whole job. After an upgrade, that schedule applies to each check
 * without its own, and survives an undo and an import.
 *
 * <p>Method: start a node on the recorded data directory of 0.2.0, in which the instance {@code db-1} of the job
 * {@code backup} has pinged with {@code expected_every=1h}.
 */
@ClusterTest
class Format8ScheduleTest {
    private static final Path RECORDING = UpgradeTest.FORMATS.resolve("releases/log08-86159b39");

    private final NodeAddress address = NodeAddress.onLoopback();
    private final Gateway gateway = new Gateway(address.httpUri());

    @BeforeEach
    void startUpgradedNode(TestRun run) throws Exception {
        NodeProcess node = run.newNode(
                "n1",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + UpgradeTest.unpackDataDirectory(RECORDING, run)));
        node.start();
        Await.until("the node is ready", gateway::isReady);
        node.log().awaitMessage("the cluster uses log format " + LogFormat.NEWEST);
    }

    @Test
    void keepsJobWideScheduleForChecksWithoutSchedule() throws Exception {
        assertThat(fetchIntervals()).isEqualTo(Map.of("db-1", 3600));

        ping("db-2");
        assertThat(fetchIntervals()).isEqualTo(Map.of("db-1", 3600, "db-2", 3600));

        ping("db-2?expected_every=10m");
        assertThat(fetchIntervals()).isEqualTo(Map.of("db-1", 3600, "db-2", 600));

        ping("db-2?expected_every=1d");
        assertThat(fetchIntervals()).isEqualTo(Map.of("db-1", 3600, "db-2", 86_400));
    }

    @Tag("long")
    @Test
    void restoresOldVersionScheduleFromTrashAndBackup(TestRun run) throws Exception {
        Cli cli = Cli.of(run, List.of(address.admin()));
        String cluster =
                cli.runChecked("status", "-o", "json").json().get("cluster_id").getAsString();

        cli.runChecked("wipe", "--cluster-id=" + cluster);
        assertThat(fetchIntervals()).isEmpty();
        cli.runChecked("group", "restore", "--since=10m", "--match={job=\"backup\"}");
        assertThat(fetchIntervals()).isEqualTo(Map.of("db-1", 3600));

        cli.runChecked("wipe", "--cluster-id=" + cluster);
        assertThat(fetchIntervals()).isEmpty();
        cli.runChecked("import", RECORDING.resolve("backup.qgb").toString(), "--job=backup");
        assertThat(fetchIntervals()).isEqualTo(Map.of("db-1", 3600));
    }

    private void ping(String instanceAndQuery) throws Exception {
        assertThat(gateway.get("/ping/job/backup/instance/" + instanceAndQuery).text())
                .startsWith("OK");
    }

    /** Returns the interval in seconds of each instance's check, after asserting that a ping has set it. */
    private Map<String, Integer> fetchIntervals() throws Exception {
        Map<String, Integer> intervals = new TreeMap<>();
        JsonObject response = JsonParser.parseString(
                        gateway.get("/api/v2/jobs?job=backup").text())
                .getAsJsonObject();
        for (JsonElement job : response.getAsJsonArray("jobs")) {
            for (JsonElement element : job.getAsJsonObject().getAsJsonArray("checks")) {
                JsonObject check = element.getAsJsonObject();
                assertThat(check.get("schedule").toString()).as("%s", check).contains("\"origin\":\"ping\"");
                intervals.put(
                        check.getAsJsonObject("labels").get("instance").getAsString(),
                        check.getAsJsonObject("schedule")
                                .get("interval_seconds")
                                .getAsInt());
            }
        }
        return intervals;
    }
}
