package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Goal: the job state in the API reflects the job's accepted pushes, refused pushes and deletions. */
class JobsApiTest {
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = TestServer.builder().start().useRealTime();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void listsFailingAndOverdueJobsFirstThenNewest() throws IOException {
        for (int hours = 9; hours >= 0; hours--) {
            Instant time = Instant.now().minus(Duration.ofHours(hours));
            server.log.useClock(() -> time);
            server.put("/metrics/job/" + (hours > 4 ? "stopped" : "hourly") + "/run/" + hours, "m 1\n");
        }
        server.useRealTime().put("/metrics/job/typo", "m one\n");
        server.put("/metrics/job/young", "m 1\n");

        assertThat(fetchJobStates()).containsExactly("typo failing", "stopped overdue", "young new", "hourly ok");
        JsonNode stopped = get("jobs?state=overdue").at("/jobs/0");
        assertThat(stopped.get("group_count").asInt()).isEqualTo(5);
        assertThat(stopped.at("/schedule/interval_seconds").asInt()).isBetween(3600, 3610);
        assertThat(get("jobs?offset=2&limit=1").findValuesAsText("job")).containsOnly("young");
    }

    @Test
    void learnsNoScheduleFromFirstRunOnManyHosts() throws IOException {
        for (int host = 0; host < 10; host++) {
            Instant time = Instant.now().minusSeconds(3600 - 10L * host);
            server.log.useClock(() -> time);
            server.put("/metrics/job/fleet/instance/" + host, "m 1\n");
            server.put("/metrics/job/loop", "m 1\n");
        }

        assertThat(fetchJobStates()).containsExactly("loop overdue", "fleet new");
    }

    @Test
    void onlyPushToSameGroupClearsFailure() throws IOException {
        server.put("/metrics/job/a/i/1", "m one\n");
        server.put("/metrics/job/a/i/2", "m 1\n");
        assertThat(fetchJobStates()).containsExactly("a failing");

        server.put("/metrics/job/a/i/1", "m 1\n");

        assertThat(fetchJobStates()).containsExactly("a new");
    }

    @Test
    void groupDeletionClearsFailure() throws IOException {
        server.put("/metrics/job/a", "m 1 1700000000\n");
        assertThat(fetchJobStates()).containsExactly("a failing");

        server.delete("/metrics/job/a");

        assertThat(fetchJobStates()).isEmpty();
    }

    @Test
    void pushRejectedDuringOutageIsListedButDoesNotFailJob() throws IOException {
        server.log.failAppends(new NotAppendedException("no leader"));
        server.put("/metrics/job/a", "m 1\n");

        assertThat(get("refused-pushes?job=a").findValuesAsText("status")).containsExactly("503");
        assertThat(fetchJobStates()).isEmpty();
    }

    @Test
    void showsInvalidLineOfRefusedPushHtmlEscaped() throws IOException {
        server.grantAdminToEveryone();

        String tag = server.get("/refused").header("ETag");
        server.put("/metrics/job/%3Cscript%3E", "m one\n");
        server.put("/metrics/job/%3Cscript%3E", "m 1\nn <script>\n");
        server.put("/metrics/job/a/odd", "m 1\n");

        JsonNode pushes = get("refused-pushes").get("refused_pushes");

        assertThat(pushes.findValuesAsText("count")).containsExactly("1", "2");
        assertThat(pushes.at("/0/request").asText()).isEqualTo("PUT /metrics/job/a/odd");
        assertThat(pushes.at("/1/reason").asText()).contains("line 2", "n <script>");
        for (String page : List.of("/", "/refused", "/groups?q=script")) {
            assertThat(server.get(page, "If-None-Match: " + tag).text())
                    .contains("n &lt;script&gt;", "127.0.0.1:")
                    .doesNotContain("<script>");
        }
    }

    @Test
    void trashListsOnlyRestorableGroups() throws IOException {
        for (int hours : new int[] {25, 3, 2, 0}) {
            server.log.useClock(() -> Instant.now().minus(Duration.ofHours(hours)));
            server.put("/metrics/job/j" + hours, "m" + hours + " 1\n");
            server.delete("/metrics/job/j" + hours);
            assertThat(get("trash").findValuesAsText("job")).doesNotContain("j25");
        }
        server.put("/metrics/job/j2", "m 1\n");

        assertThat(get("trash").findValuesAsText("job")).containsExactly("j0", "j3");
        assertThat(get("trash?max_age_seconds=600").findValuesAsText("job")).containsExactly("j0");
        assertThat(server.post("/api/v2/trash/restore?search=m3", "").text()).contains("\"restored\":1");
        assertThat(server.post("/api/v2/trash/restore?search=j2", "").text())
                .contains("\"restored\":0,\"pushed_again\":1");
        assertThat(fetchJobStates()).containsExactly("j2 new", "j3 new");
    }

    private List<String> fetchJobStates() throws IOException {
        List<String> states = new ArrayList<>();
        get("jobs")
                .get("jobs")
                .forEach(job -> states.add(
                        job.get("job").asText() + " " + job.get("state").asText()));
        return states;
    }

    private JsonNode get(String path) throws IOException {
        return new ObjectMapper().readTree(server.get("/api/v2/" + path).text());
    }
}
