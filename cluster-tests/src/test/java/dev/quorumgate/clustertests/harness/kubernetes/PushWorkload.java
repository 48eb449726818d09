package dev.quorumgate.clustertests.harness.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Simulates batch jobs that push to the Kubernetes service from each machine in rotation. Each push creates a new
 * group, and is never retried.
 */
public final class PushWorkload {
    private static final int PUSHES_MAX = 10_000;

    private final Kubernetes cluster;
    /** The URL of the gateway, after the options that curl needs for it. */
    private final String url;

    private final List<String> stored = new CopyOnWriteArrayList<>();
    private final List<String> failed = new CopyOnWriteArrayList<>();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * Waits until each machine reaches the gateway. Uses the password of the Helm chart's example, which nodes without
     * basic auth ignore.
     */
    public PushWorkload(Kubernetes cluster) throws IOException, InterruptedException {
        this(cluster, "http", "");
    }

    /** Uses client TLS, and trusts the given CA. */
    public PushWorkload(Kubernetes cluster, Path ca) throws IOException, InterruptedException {
        this(cluster, "https", "--cacert " + ca);
    }

    private PushWorkload(Kubernetes cluster, String scheme, String options) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.url = options + " --resolve quorumgate:9091:"
                + cluster.run("kubectl get service quorumgate -o jsonpath={.spec.clusterIP}") + " " + scheme
                + "://batch:change-me@quorumgate:9091";
        awaitGateway();
    }

    /** Pushes continuously while the action runs, and then asserts that all pushes succeeded and are stored. */
    public void pushDuring(TestRun.Action action) throws Exception {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        Future<?> pushing = thread.scheduleWithFixedDelay(this::push, 0, 300, TimeUnit.MILLISECONDS);
        try {
            action.run();
            int goal = count.get() + 2 * cluster.machineCount();
            Await.until("each machine has pushed again", () -> count.get() >= goal);
        } finally {
            pushing.cancel(false);
            thread.shutdown();
            assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
        assertThat(failed).isEmpty();
        assertAllPushesStored();
    }

    public void assertAllPushesStored() throws IOException, InterruptedException {
        awaitGateway();
        String scrape = curl(1, url + "/metrics").output();
        assertThat(stored).isNotEmpty().allMatch(job -> scrape.contains("job=\"" + job + "\""));
    }

    @Override
    public String toString() {
        return stored.size() + " of " + count + " pushes are stored";
    }

    private void awaitGateway() {
        IntStream.rangeClosed(1, cluster.machineCount())
                .forEach(machine -> await().atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(500))
                        .until(() -> curl(machine, url + "/-/ready").succeeded()));
    }

    private void push() {
        int number = count.incrementAndGet();
        int machine = 1 + number % cluster.machineCount();
        String job = "m" + machine + "-" + number;
        assertThat(number).isLessThan(PUSHES_MAX);
        try {
            Shell.Result result = curl(machine, "--data-binary @- " + url + "/metrics/job/" + job + " <<<'rows 1'");
            if (result.succeeded()) {
                stored.add(job);
            } else {
                failed.add(Instant.now() + " " + job + ": " + result.output());
            }
        } catch (IOException | InterruptedException e) {
            failed.add(job + ": " + e);
        }
    }

    private Shell.Result curl(int machine, String arguments) throws IOException, InterruptedException {
        return cluster.runUnchecked(
                "nsenter --net=/run/netns/m" + machine + " curl -sS --fail-with-body --max-time 30 " + arguments);
    }
}
