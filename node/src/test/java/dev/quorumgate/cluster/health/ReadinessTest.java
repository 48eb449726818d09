package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.proto.admin.NodeReport.StopState;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private final Readiness readiness = new Readiness();

    @Test
    void shutdownCannotBeRevoked() {
        Readiness stopping = new Readiness();
        assertThat(stopping.stopState()).isEqualTo(StopState.STAYING);

        stopping.markStopping("this node is stopping");
        stopping.stopPermission().revoke();

        assertThat(stopping.stopState()).isEqualTo(StopState.PERMITTED);
    }

    @Test
    void isInitiallyHealthyButNotReady() {
        assertThat(readiness.notReadyReason()).contains("this node is starting");
        assertThat(readiness.unhealthyReason()).isEmpty();
    }

    @Test
    void becomesReadyAfterBeingUnready() {
        readiness.markNotReady("waiting for n2");
        assertThat(readiness.notReadyReason()).contains("waiting for n2");

        readiness.markReady();
        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void staysUnreadyDuringShutdown() {
        readiness.markStopping("this node is stopping");

        readiness.markNotReady("not ready yet");
        readiness.markReady();

        assertThat(readiness.notReadyReason()).contains("this node is stopping");
        assertThat(readiness.unhealthyReason()).isEmpty();
    }

    @Test
    void staysUnreadyOnceUnhealthy() {
        readiness.markUnhealthy("the disk is gone");

        readiness.markReady();
        readiness.markStopping("this node is stopping");

        assertThat(readiness.notReadyReason()).contains("the disk is gone");
        assertThat(readiness.unhealthyReason()).contains("the disk is gone");
    }
}
