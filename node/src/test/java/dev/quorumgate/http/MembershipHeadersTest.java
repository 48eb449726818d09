package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MembershipHeadersTest extends SharedServer {
    private static final String EXPECT_MEMBER = "Quorumgate-Expect: member";

    @AfterEach
    void resetToClusterMember() {
        server.isSingleNode = false;
    }

    @Test
    void singleNodeRejectsRequestsThatExpectClusterMember() throws IOException {
        server.isSingleNode = true;

        Reply push = server.request("PUT", "/metrics/job/stray", "m 1\n", EXPECT_MEMBER);

        assertThat(push.status()).isEqualTo(503);
        assertThat(push.text()).contains("this is a single node");
        assertThat(server.get("/metrics").text()).doesNotContain("stray");
        for (String check : List.of("/-/ready", "/-/healthy?scope=process")) {
            assertThat(server.request("GET", check, "", EXPECT_MEMBER).status()).isEqualTo(503);
            assertThat(server.request("GET", check, "", "Quorumgate-Expect: any")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void memberAcceptsExpectHeaderAndReturnsClusterId() throws IOException {
        Reply ready = server.request("GET", "/-/ready", "", EXPECT_MEMBER);

        assertThat(ready.status()).isEqualTo(200);
        assertThat(ready.header("Quorumgate-Cluster-Id")).isEqualTo("c-1");
        assertThat(ready.header("Quorumgate-Node")).isEqualTo(TestServer.NODE);
    }
}
