package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: no read ends a node or makes it reject pushes, if its heap follows the sizing guide.
 *
 * <p>Method: the recommended number of groups belongs to one job, whose hosts are all running, failing or overdue. Each
 * read route gets as many concurrent requests as the node admits, while a client keeps pushing.
 */
@ClusterTest
class ConcurrentReadsTest {
    private static final int SCRAPES = 30;
    private static final int API_READS = 10;
    private static final int PAGES = 8;
    private static final String HOST = "job=backup&instance=web1";
    private static final List<String> PATHS = List.of(
            "/metrics?collect%5B%5D=jobs",
            "/metrics",
            "/api/v1/metrics",
            "/api/v1/status",
            "/api/v2/jobs",
            "/api/v2/jobs?job=backup",
            "/api/v2/jobs?search=instance%3D~web.*9",
            "/api/v2/groups?sort=size&limit=1000",
            "/api/v2/groups?match=instance%3D~%22web%5B0-9%5D%2B9%22",
            "/api/v2/groups/job/backup/instance/web1?metrics=true",
            "/api/v2/refused-pushes",
            "/api/v2/trash",
            "/api/v2/cluster",
            "/api/v2/status",
            "/api/v2/openapi.json",
            "/",
            "/?q=web",
            "/job?name=backup",
            "/job?name=backup&offset=4950",
            "/groups",
            "/groups?failing=true&sort=size&q=web",
            "/group?" + HOST,
            "/group.txt?" + HOST,
            "/refused",
            "/trash",
            "/credentials",
            "/rules",
            "/login",
            "/docs",
            "/quorumgate-run",
            "/cluster",
            "/status",
            "/-/healthy",
            "/-/ready",
            "/-/leader");

    @Tag("quick")
    @Test
    void coversEveryReadRoute() throws IOException {
        String routes = Files.readString(Build.root().resolve("node/src/main/java/dev/quorumgate/http/NodeApi.java"));

        assertThat(Pattern.compile("routes\\.get\\(\\s*\"(/[^\"*]*)\",")
                        .matcher(routes)
                        .results()
                        .map(route -> route.group(1))
                        .filter(route -> !route.equals("/-/quit")))
                .hasSizeGreaterThan(20)
                .isSubsetOf(PATHS.stream()
                        .map(path -> path.replaceFirst("\\?.*", ""))
                        .toList());
    }

    @Test
    void smallestHeapServesAllReadsAndPushes(TestRun run) throws Exception {
        readWhilePushing(run, 51, 1000);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0} MiB, {1} hosts")
    @CsvSource({"96, 15000", "205, 50000"})
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void largerHeapServesAllReadsAndPushes(int heapMebibytes, int hosts, TestRun run) throws Exception {
        readWhilePushing(run, heapMebibytes, hosts);
    }

    private static void readWhilePushing(TestRun run, int heapMebibytes, int hosts) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .commandPrefix("n1", List.of("env", "_JAVA_OPTIONS=-Xmx" + heapMebibytes + "m"))
                .start();
        Gateway gateway = cluster.node("n1").gateway();
        cluster.cli().applyRules("rules: [{match: 'instance=~\".*3\"', expected_every: 1s, grace: 1s}]");
        ReadWorkload.runConcurrently(
                32,
                IntStream.range(0, hosts)
                        .<Callable<Long>>mapToObj(host -> () -> report(gateway, host))
                        .toList());
        ReadWorkload reads = new ReadWorkload(gateway);

        for (String path : PATHS) {
            int clients = path.startsWith("/metrics") ? SCRAPES : path.startsWith("/api") ? API_READS : PAGES;
            CountDownLatch remaining = new CountDownLatch(clients);
            List<Callable<Long>> tasks = new ArrayList<>(Collections.nCopies(clients, () -> {
                try {
                    return ReadWorkload.checksum(reads.openResponse(path, "*/*", "identity"));
                } finally {
                    remaining.countDown();
                }
            }));
            tasks.add(() -> {
                long pushes = 0;
                do {
                    report(gateway, (int) (pushes++ * 97 % hosts));
                } while (remaining.getCount() > 0);
                return pushes;
            });
            ReadWorkload.runConcurrently(tasks.size(), tasks);
        }

        assertThat(gateway.get("/api/v2/jobs").text()).contains("\"state\":\"failing\"");
        assertThat(cluster.node("n1").log().contains("NOMEMORY")).isFalse();
    }

    /** Gives a host the 12 series of the sizing guide, including those of its pings. */
    private static long report(Gateway gateway, int host) throws Exception {
        String key = "/job/backup/instance/web" + host;
        String body = IntStream.range(0, 8).mapToObj(i -> "m" + i + " 1\n").collect(Collectors.joining());
        String signal = host % 10 == 3 ? "/0" : host % 10 == 1 ? "/1" : "/start";
        for (Response response :
                List.of(gateway.push(key, body), gateway.get("/ping" + key + signal + "?expected_every=1d"))) {
            assertThat(response.status()).as(response.text()).isEqualTo(200);
        }
        return host;
    }
}
