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
    private static final Duration TIME = Duration.ofMinutes(Long.getLong("reused.minutes", 4));
    private static final List<Integer> PAUSE_SECONDS = List.of(60, 61, 76, 121);
    private static final int CLIENTS_EACH = 5;

    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    @Test
    void neverLosesAPush(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.start(run);
        ClusterNode killed = compose.cluster().leader();
        ClusterNode survivor = compose.cluster().followers().get(0);
        Gateway haProxy = compose.startHaProxy();
        Gateway nginx = compose.startNginx();
        Map<String, Gateway> ways = Map.of("HAProxy", haProxy, "nginx", nginx, "node", survivor.gateway());
        AtomicInteger stored = new AtomicInteger();
        Queue<String> lost = new ConcurrentLinkedQueue<>();
        List<Client> clients = new ArrayList<>();
        List<Future<?>> pushing = new ArrayList<>();
        ScheduledExecutorService times = Executors.newScheduledThreadPool(8);
        try {
            for (Map.Entry<String, Gateway> way : ways.entrySet()) {
                for (int i = 0; i < PAUSE_SECONDS.size() * CLIENTS_EACH; i++) {
                    int pause = PAUSE_SECONDS.get(i % PAUSE_SECONDS.size());
                    String name = way.getKey() + "-" + i;
                    Client client = new Client(URI.create(way.getValue().url()), "/metrics/job/" + name);
                    clients.add(client);
                    pushing.add(times.scheduleWithFixedDelay(
                            () -> {
                                String told = client.push();
                                if (told.contains(" 200 ")) {
                                    stored.incrementAndGet();
                                } else {
                                    lost.add(name + " after " + pause + " s: " + told);
                                }
                            },
                            i,
                            pause,
                            TimeUnit.SECONDS));
                }
            }
            times.schedule(
                            () -> {
                                killed.kill();
                                return true;
                            },
                            TIME.toSeconds() / 2,
                            TimeUnit.SECONDS)
                    .get();
            times.schedule(() -> {}, TIME.toSeconds() / 2, TimeUnit.SECONDS).get();
        } finally {
            pushing.forEach(each -> each.cancel(false));
            times.shutdownNow();
            assertThat(times.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            for (Client client : clients) {
                client.close();
            }
        }

        run.note(stored + " pushes stored");
        assertThat(lost).isEmpty();
        assertThat(stored).hasValueGreaterThan(2 * clients.size());
    }

    /** A client that sends all pushes over one connection, and never reconnects. */
    private static final class Client implements Closeable {
        private final Socket socket;
        private final BufferedReader responses;
        private final byte[] request;

        Client(URI to, String path) throws IOException {
            this.socket = new Socket(to.getHost(), to.getPort());
            this.responses =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            this.request = ("PUT " + path + " HTTP/1.1\r\nHost: " + to.getAuthority()
                            + "\r\nContent-Length: 9\r\n\r\nreused 1\n")
                    .getBytes(StandardCharsets.ISO_8859_1);
        }

        /**
         * Sends a push, and returns the response's status line or the I/O error. Reads no body, because a successful
         * response has none.
         */
        String push() {
            try {
                return answer();
            } catch (IOException e) {
                return e.toString();
            }
        }

        private String answer() throws IOException {
            socket.getOutputStream().write(request);
            String first = responses.readLine();
            if (first == null) {
                throw new IOException("the connection was closed");
            }
            for (String line = first; line != null && !line.isEmpty(); line = responses.readLine()) {
                if (line.toLowerCase(Locale.ROOT).startsWith("connection: close")) {
                    throw new IOException("the connection is to be closed after: " + first);
                }
            }
            return first;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
