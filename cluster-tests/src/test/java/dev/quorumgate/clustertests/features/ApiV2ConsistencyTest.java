package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: {@code /api/v2} gives the same guarantees as the push API on three nodes. Each read includes every write that
 * any node acknowledged earlier, and changes to several groups are atomic.
 */
@ClusterTest
class ApiV2ConsistencyTest {
    private static final int ROUNDS = 40;
    private static final String SELECTION = "/api/v2/groups?match=job%3D%22counted%22";

    @Tag("long")
    @Test
    void readsIncludePushesAcknowledgedByAnotherNode(TestRun run) throws Exception {
        List<ClusterNode> nodes = run.cluster().start().allNodes();

        for (int i = 0; i < ROUNDS; i++) {
            Response pushed = nodes.get(i % 3).gateway().push("/job/a/round/" + i, "m " + i + "\n");
            Response read = nodes.get((i + 1) % 3).gateway().get("/api/v2/groups/job/a/round/" + i + "?metrics=true");
            Response listed = nodes.get((i + 2) % 3).gateway().get("/api/v2/groups?limit=1");

            assertThat(pushed.status()).isEqualTo(200);
            assertThat(read.text()).contains("\"value\":\"" + i + "\"");
            assertThat(parseJson(listed).get("total").getAsInt()).isEqualTo(i + 1);
        }
    }

    @Tag("long")
    @Test
    void multiGroupPushIsAtomicForScrapes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Gateway writer = cluster.followers().get(0).gateway();
        Gateway reader = cluster.followers().get(1).gateway();

        Callable<Integer> writing = () -> {
            for (int i = 1; i <= ROUNDS; i++) {
                String body = "{\"pushes\":[" + formatPushJson("one", i) + "," + formatPushJson("two", i) + "]}";
                assertThat(writer.post("/api/v2/push", "application/json", body).status())
                        .isEqualTo(200);
            }
            return ROUNDS;
        };
        ExecutorService thread = Executors.newSingleThreadExecutor();
        Future<Integer> written = thread.submit(writing);
        while (!written.isDone()) {
            String scrape = reader.scrapePushed().text();
            assertThat(findSampleValue(scrape, "one")).isEqualTo(findSampleValue(scrape, "two"));
        }
        thread.shutdown();

        assertThat(written.get()).isEqualTo(ROUNDS);
        assertThat(findSampleValue(reader.scrapePushed().text(), "two")).isEqualTo(Integer.toString(ROUNDS));
    }

    @Tag("long")
    @Test
    void deletesGroupsOnlyIfExpectedCountMatches(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Gateway pusher = cluster.followers().get(0).gateway();
        Gateway deleter = cluster.followers().get(1).gateway();

        ExecutorService thread = Executors.newSingleThreadExecutor();
        Future<Integer> pushed = thread.submit(() -> {
            for (int i = 0; i < 5 * ROUNDS; i++) {
                assertThat(pusher.push("/job/counted/i/" + i, "").status()).isEqualTo(200);
            }
            return 5 * ROUNDS;
        });
        long deleted = 0;
        while (!pushed.isDone()) {
            long matching = parseJson(deleter.send("DELETE", SELECTION + "&dry_run=true", ""))
                    .get("matching")
                    .getAsLong();
            Response response = deleter.send("DELETE", SELECTION + "&expected_count=" + matching, "");
            assertThat(response.status()).as(response.text()).isIn(200, 409);
            if (response.status() == 200) {
                assertThat(parseJson(response).get("deleted").getAsLong()).isEqualTo(matching);
                deleted += matching;
            } else {
                assertThat(parseJson(response).get("matching").getAsLong()).isGreaterThan(matching);
            }
        }
        thread.shutdown();

        long remaining = parseJson(pusher.get(SELECTION)).get("total").getAsLong();
        assertThat(deleted + remaining).isEqualTo((long) pushed.get());
        cluster.awaitEqualStates();
    }

    private static String formatPushJson(String job, int value) {
        return "{\"labels\":{\"job\":\"" + job + "\"},\"method\":\"PUT\",\"body\":\"m " + value + "\\n\"}";
    }

    /** Returns the job's value of the metric {@code m}, or an empty string if the scrape lacks that series. */
    private static String findSampleValue(String scrape, String job) {
        String series = "m{instance=\"\",job=\"" + job + "\"} ";
        return scrape.lines()
                .filter(line -> line.startsWith(series))
                .map(line -> line.substring(series.length()))
                .findFirst()
                .orElse("");
    }

    private static JsonObject parseJson(Response response) {
        return JsonParser.parseString(response.text()).getAsJsonObject();
    }
}
