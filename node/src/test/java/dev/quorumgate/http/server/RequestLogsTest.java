package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.SharedServer;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the access log and the log lines for refused pushes. */
class RequestLogsTest extends SharedServer {
    @Test
    void logsEachRequestWithoutSecrets() throws IOException {
        try (LogCapture logs = LogCapture.open(Level.INFO, AccessLog.class)) {
            server.put(
                    "/metrics/job/accessed?token=secret",
                    "secret 1\n",
                    "Authorization: Basic secret",
                    "Cookie: secret",
                    "User-Agent: curl/8");

            assertThat(awaitAccessLogEvent(logs, "path", "/metrics/job/accessed"))
                    .satisfies(event -> {
                        Map<String, String> pairs = keyValuePairs(event);
                        assertThat(event.getFormattedMessage()).isEqualTo("request");
                        assertThat(pairs)
                                .containsEntry("method", "PUT")
                                .containsEntry("status", "200")
                                .containsEntry("bytes", "0")
                                .containsEntry("user_agent", "curl/8");
                        assertThat(pairs.get("source")).matches("127\\.0\\.0\\.1:\\d+");
                        assertThat(Double.parseDouble(pairs.get("duration_ms"))).isPositive();
                        assertThat(pairs.values()).noneMatch(value -> value.contains("secret"));
                    });
        }
    }

    @Test
    void logsUnparsableRequestWithBoundedPath() throws IOException {
        try (LogCapture logs = LogCapture.open(Level.INFO, AccessLog.class);
                RawConnection connection = server.connect()) {
            connection
                    .send("GET /" + "a".repeat(5000) + "% HTTP/1.1\r\nHost: x\r\n\r\n")
                    .receive();

            assertThat(keyValuePairs(awaitAccessLogEvent(logs, "method", "-")))
                    .containsEntry("status", "400")
                    .hasEntrySatisfying("path", path -> assertThat(path).hasSizeLessThan(300));
        }
    }

    @Test
    void logsAMalformedPushAtDebug() throws IOException {
        try (LogCapture logs = LogCapture.open(Level.DEBUG, PushMonitor.class)) {
            server.put("/metrics/job/a", "m x\n");
            server.put("/metrics/job/a/b", "m 1\n");

            assertThat(logs.events()).hasSize(2).allSatisfy(event -> {
                assertThat(event.getLevel()).isEqualTo(Level.DEBUG);
                assertThat(keyValuePairs(event)).containsEntry("method", "PUT").containsKeys("source", "path");
            });
            assertThat(keyValuePairs(logs.events().get(0)).get("err"))
                    .startsWith("text format parsing error in line 1: ");
            assertThat(keyValuePairs(logs.events().get(1)).get("err")).startsWith("odd number of components");
        }
    }

    /** The log message matches the Pushgateway's, because operators search their logs for it. */
    @Test
    void logsInconsistentPushAsError() throws IOException {
        try (LogCapture logs = LogCapture.open()) {
            server.post("/metrics/job/logged", "twice 1\ntwice 2\n");

            assertThat(logs.events()).singleElement().satisfies(event -> {
                assertThat(event.getLevel()).isEqualTo(Level.ERROR);
                assertThat(event.getFormattedMessage())
                        .isEqualTo("pushed metrics are invalid or inconsistent with existing metrics");
                assertThat(keyValuePairs(event))
                        .containsEntry("method", "POST")
                        .containsEntry("path", "/metrics/job/logged")
                        .containsKey("source");
                assertThat(keyValuePairs(event).get("err")).contains("twice");
            });
        }
    }

    /**
     * Waits for an access log event with the given key and value. Requests are logged after their response, so the
     * captured events may include requests of earlier tests.
     */
    private static ILoggingEvent awaitAccessLogEvent(LogCapture logs, String key, String value) {
        return await().until(
                        () -> logs.events().stream()
                                .filter(event ->
                                        value.equals(keyValuePairs(event).get(key)))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static Map<String, String> keyValuePairs(ILoggingEvent event) {
        return event.getKeyValuePairs().stream()
                .collect(Collectors.toMap(pair -> pair.key, pair -> String.valueOf(pair.value)));
    }
}
