package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: a client that pushes occasionally over one keep-alive connection, and never retries, loses no push, either
 * through the shipped balancers or directly at a node.
 *
 * <p>Method: clients push at intervals of one to two minutes, which exceed typical web server idle timeouts. They run
 * for several minutes (for example {@code -Dreused.minutes=10}), and one node is killed halfway through.
 */
@ClusterTest
class ReusedConnectionTest {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("reused.minutes", 4));
    private static final List<Integer> INTERVAL_SECONDS = List.of(60, 61, 76, 121);
    private static final int CLIENTS_PER_INTERVAL = 5;

    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    @Test
    void pushesSucceedOnLongIdleConnections(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.start(run);
        ClusterNode killed = compose.cluster().leader();
        ClusterNode survivor = compose.cluster().followers().get(0);
        Gateway haProxy = compose.startHaProxy();
        Gateway nginx = compose.startNginx();
        Map<String, Gateway> targets = Map.of("HAProxy", haProxy, "nginx", nginx, "node", survivor.gateway());
        AtomicInteger stored = new AtomicInteger();
        Queue<String> lost = new ConcurrentLinkedQueue<>();
        List<KeepAliveClient> clients = new ArrayList<>();
        List<Future<?>> pushTasks = new ArrayList<>();
        ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(8);
        try {
            for (Map.Entry<String, Gateway> target : targets.entrySet()) {
                for (int i = 0; i < INTERVAL_SECONDS.size() * CLIENTS_PER_INTERVAL; i++) {
                    int interval = INTERVAL_SECONDS.get(i % INTERVAL_SECONDS.size());
                    String name = target.getKey() + "-" + i;
                    KeepAliveClient client =
                            new KeepAliveClient(URI.create(target.getValue().url()), "/metrics/job/" + name);
                    clients.add(client);
                    pushTasks.add(scheduler.scheduleWithFixedDelay(
                            () -> {
                                String outcome = client.push();
                                if (outcome.contains(" 200 ")) {
                                    stored.incrementAndGet();
                                } else {
                                    lost.add(name + " after " + interval + " s: " + outcome);
                                }
                            },
                            i,
                            interval,
                            TimeUnit.SECONDS));
                }
            }
            scheduler
                    .schedule(
                            () -> {
                                killed.kill();
                                return true;
                            },
                            DURATION.toSeconds() / 2,
                            TimeUnit.SECONDS)
                    .get();
            scheduler
                    .schedule(() -> {}, DURATION.toSeconds() / 2, TimeUnit.SECONDS)
                    .get();
        } finally {
            pushTasks.forEach(each -> each.cancel(false));
            scheduler.shutdownNow();
            assertThat(scheduler.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            for (KeepAliveClient client : clients) {
                client.close();
            }
        }

        run.logNote(stored + " pushes stored");
        assertThat(lost).isEmpty();
        assertThat(stored).hasValueGreaterThan(2 * clients.size());
    }

    /** A client that sends all pushes over one connection, and never reconnects. */
    private static final class KeepAliveClient implements Closeable {
        private final Socket socket;
        private final BufferedReader responses;
        private final byte[] request;

        KeepAliveClient(URI server, String path) throws IOException {
            this.socket = new Socket(server.getHost(), server.getPort());
            this.responses =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            this.request = ("PUT " + path + " HTTP/1.1\r\nHost: " + server.getAuthority()
                            + "\r\nContent-Length: 9\r\n\r\nreused 1\n")
                    .getBytes(StandardCharsets.ISO_8859_1);
        }

        /**
         * Sends a push, and returns the response's status line or the I/O error. Reads no body, because a successful
         * response has none.
         */
        String push() {
            try {
                return sendAndReadStatusLine();
            } catch (IOException e) {
                return e.toString();
            }
        }

        private String sendAndReadStatusLine() throws IOException {
            socket.getOutputStream().write(request);
            String statusLine = responses.readLine();
            if (statusLine == null) {
                throw new IOException("the connection was closed");
            }
            for (String line = statusLine; line != null && !line.isEmpty(); line = responses.readLine()) {
                if (line.toLowerCase(Locale.ROOT).startsWith("connection: close")) {
                    throw new IOException("the connection is to be closed after: " + statusLine);
                }
            }
            return statusLine;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
