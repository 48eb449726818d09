package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.view.StateView;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private static final JavaRuntime WITHOUT_LAUNCHER = new JavaRuntime("17", "", "", false);

    @Test
    void warmUpPushesDoNotAffectNodeStateOrMetrics() throws Exception {
        try (TestServer node = TestServer.builder().start()) {
            StateView scratch = new WarmUp(node.services, WITHOUT_LAUNCHER).run();

            assertThat(scratch.byKey().size()).isEqualTo(WarmUp.GROUPS);
            assertThat(scratch.seriesCount()).isGreaterThanOrEqualTo(4 * WarmUp.GROUPS);
            assertThat(node.log.commands()).isEmpty();
            assertThat(node.get("/metrics").text()).doesNotContain("warm-up", "handler=\"push\"", "handler=\"ping\"");
        }
    }

    @Test
    void skipsWarmUpAfterEnoughRealRequests() throws Exception {
        try (TestServer node = TestServer.builder().start()) {
            WarmUp warmUp = new WarmUp(node.services, WITHOUT_LAUNCHER);
            warmUp.prepareForReadiness();
            for (int i = 0; i < 3 * WarmUp.GROUPS; i++) {
                assertThat(node.get("/ping/job/real/0").status()).isEqualTo(200);
            }

            assertThat(warmUp.run().byKey().size()).isZero();
        }
    }
}
