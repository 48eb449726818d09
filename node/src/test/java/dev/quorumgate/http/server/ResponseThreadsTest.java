package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that HTTP threads send the responses. The command log's thread serves all pushes, so it must not write to
 * clients or to the access log.
 */
class ResponseThreadsTest extends SharedServer {
    @ParameterizedTest
    @ValueSource(ints = {200, 507})
    void sendsPushResponseOnHttpThread(int status) throws Exception {
        server.log.holdCommands();
        if (status == 507) {
            server.log.failAppends(new StoreFullException("the disk is full"));
        }
        String path = "/metrics/job/status" + status;
        try (LogCapture logs = LogCapture.open(Level.INFO, AccessLog.class)) {
            FutureTask<Reply> push = new FutureTask<>(() -> server.put(path, "m 1\n"));
            new Thread(push).start();
            await().until(() -> server.log.pendingCount() == 1);

            server.log.release();

            assertThat(push.get(30, TimeUnit.SECONDS).status()).isEqualTo(status);
            await().untilAsserted(() -> assertThat(logs.events())
                    .filteredOn(line -> String.valueOf(line.getKeyValuePairs()).contains(path))
                    .isNotEmpty()
                    .allSatisfy(line -> assertThat(line.getThreadName()).startsWith("http")));
        }
    }
}
