package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Pushes and deletes a job with so many groups that a command for the whole job spans several log entries. */
public final class ManyGroups {
    private static final int GROUPS_PER_REQUEST = 500;
    private static final String BODY =
            IntStream.range(0, 12).mapToObj(i -> "metric_" + i + " 1\\n").collect(Collectors.joining());

    private ManyGroups() {}

    public static void push(Gateway gateway, String job, int groups) throws IOException, InterruptedException {
        for (int first = 0; first < groups; first += GROUPS_PER_REQUEST) {
            String request = IntStream.range(first, Math.min(groups, first + GROUPS_PER_REQUEST))
                    .mapToObj(
                            i -> "{\"labels\":{\"job\":\"%s\",\"instance\":\"%s\"},\"method\":\"PUT\",\"body\":\"%s\"}"
                                    .formatted(job, instanceName(i), BODY))
                    .collect(Collectors.joining(",", "{\"pushes\":[", "]}"));
            Response response = gateway.post("/api/v2/push", "application/json", request);
            assertThat(response.status()).as("%s", response).isEqualTo(200);
        }
    }

    /** Returns the push path of the group with the given number. The groups sort in numeric order. */
    public static String path(String job, int number) {
        return "/job/" + job + "/instance/" + instanceName(number);
    }

    public static CompletableFuture<Response> delete(Gateway gateway, String job) {
        return gateway.sendAsync("DELETE", groupsQueryPath(job));
    }

    public static boolean mayHaveGroups(Gateway gateway, String job) throws IOException, InterruptedException {
        Response response = gateway.get(groupsQueryPath(job) + "&limit=1");
        return response.status() != 200 || response.text().contains("\"job\":\"" + job + "\"");
    }

    private static String groupsQueryPath(String job) {
        return "/api/v2/groups?match=job%3D%22" + job + "%22";
    }

    private static String instanceName(int number) {
        return "i%07d".formatted(number);
    }
}
