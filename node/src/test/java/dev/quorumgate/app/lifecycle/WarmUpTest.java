package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.view.Groups;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    @Test
    void itsPushesAreAppliedAndLeaveNoTraceInTheNode() throws Exception {
        try (TestServer node = TestServer.with().start()) {
            Groups scratch = WarmUp.run(node.services, WarmUp.GROUPS);

            assertThat(scratch.byKey().size()).isEqualTo(WarmUp.GROUPS);
            assertThat(scratch.seriesCount()).isGreaterThanOrEqualTo(4 * WarmUp.GROUPS);
            assertThat(node.log.commands()).isEmpty();
            assertThat(node.get("/metrics").text()).doesNotContain("warm-up", "handler=\"push\"", "handler=\"ping\"");
        }
    }
}
