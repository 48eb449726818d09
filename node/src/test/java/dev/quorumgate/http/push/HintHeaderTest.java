package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the {@code Quorumgate-Hint} response header, which points out a probable client error without failing the
 * request.
 */
class HintHeaderTest {
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = TestServer.builder().start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void deleteOfMissingGroupReportsGroupCountOfJob() throws IOException {
        server.put("/metrics/job/a/instance/1", "m 1\n");
        server.put("/metrics/job/a/instance/2", "m 1\n");
        server.put("/metrics/job/ab", "m 1\n");

        Reply reply = server.delete("/metrics/job/a");

        assertThat(reply.status()).isEqualTo(202);
        assertThat(reply.body()).isEmpty();
        assertThat(reply.header("Quorumgate-Hint")).isEqualTo("no group {job=\"a\"}; 2 groups have job=\"a\"");
        assertThat(server.delete("/metrics/job/ab/x/1").header("Quorumgate-Hint"))
                .isEqualTo("no group {job=\"ab\",x=\"1\"}; 1 group has job=\"ab\"");
        assertThat(server.delete("/metrics/job/c").header("Quorumgate-Hint"))
                .isEqualTo("no group {job=\"c\"}; no group has job=\"c\"");
        assertThat(server.delete("/metrics/job/ab").hasHeader("Quorumgate-Hint"))
                .isFalse();
    }

    /**
     * Cleanup scripts build the path from {@code push_time_seconds}, which has {@code instance=""} for a group without
     * that label.
     */
    @Test
    void deleteWithEmptyLabelFallsBackToGroupWithoutLabel() throws IOException {
        server.put("/metrics/job/a", "m 1\n");
        server.put("/metrics/job/a/x/", "n 1\n");

        assertThat(server.delete("/metrics/job/a/instance/").hasHeader("Quorumgate-Hint"))
                .isFalse();
        assertThat(server.get("/metrics").text()).doesNotContain("\nm{").contains("\nn{");

        server.put("/metrics/job/a", "m 1\n");
        server.delete("/metrics/job/a/x@base64/=/instance/"); // the scraped labels of {job="a",x=""}
        assertThat(server.get("/metrics").text()).contains("\nm{").doesNotContain("\nn{");
        assertThat(server.delete("/metrics/job/b/x/").header("Quorumgate-Hint"))
                .isEqualTo("no group {job=\"b\",x=\"\"}; no group has job=\"b\"");
    }

    @Test
    void writesOnlySafeCharactersIntoHeaders() throws IOException {
        String value = "%0D%0AX:%20y%C3%A9%F0%9F%98%80" + "z".repeat(1000);

        Reply reply = server.delete("/metrics/job/" + value);

        assertThat(reply.status()).isEqualTo(202);
        assertThat(reply.hasHeader("X")).isFalse();
        assertThat(reply.header("Quorumgate-Hint"))
                .startsWith("no group {job=\"?\\nX: y??zzz")
                .contains("...; no group has job=\"??X: y??zzz")
                .hasSizeLessThan(500);
    }

    @Test
    void omitsHintWhenSingleHostPushesGroup() throws IOException {
        for (int i = 0; i < 6; i++) {
            assertThat(server.put("/metrics/job/a", "m 1\n").hasHeader("Quorumgate-Hint"))
                    .isFalse();
        }
    }

    @Test
    void warnsWhenTwoHostsOverwriteSameGroup() throws IOException {
        try (TestServer wildcardServer = TestServer.builder().host("0.0.0.0").start()) {
            wildcardServer.putFrom(2, "/metrics/job/a", "m 1\n");
            wildcardServer.putFrom(3, "/metrics/job/a", "m 1\n");
            Reply third = wildcardServer.putFrom(2, "/metrics/job/a", "m 1\n");
            Reply fourth = wildcardServer.putFrom(3, "/metrics/job/a", "m 1\n");

            assertThat(third.hasHeader("Quorumgate-Hint")).isFalse();
            assertThat(fourth.status()).isEqualTo(200);
            assertThat(fourth.body()).isEmpty();
            assertThat(fourth.header("Quorumgate-Hint"))
                    .isEqualTo("another host and this host keep replacing the same group, so the metrics "
                            + "of one of them are always lost; give each its own grouping label, such as instance");
        }
    }
}
