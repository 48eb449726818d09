package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Checks that Ratis reconnects to a member when the existing connections may be dead, and no more often than needed.
 */
class ConnectionMonitorTest {
    private static final Member MEMBER = new Member(NodeId.of("n2"), "n2:9191", "n2:9192");

    private final List<NodeId> reconnected = new ArrayList<>();
    private final AtomicInteger probes = new AtomicInteger();
    private boolean isUnresponsive = true;
    private boolean canConnect = true;
    private long nanos;
    private final ConnectionMonitor monitor = new ConnectionMonitor(
            () -> Map.of(MEMBER, isUnresponsive),
            member -> {
                probes.incrementAndGet();
                return CompletableFuture.completedFuture(canConnect);
            },
            reconnected::add,
            () -> nanos,
            Runnable::run);

    @Test
    void reconnectsWhenTheMemberIsReachableAgain() {
        canConnect = false;
        checkAt(Duration.ZERO);
        checkAt(Duration.ofMillis(250));
        assertThat(reconnected).isEmpty();

        canConnect = true;
        checkAt(Duration.ofMillis(500));
        checkAt(Duration.ofSeconds(2));

        assertThat(reconnected).containsExactly(MEMBER.id());
    }

    @Test
    void checksMoreOftenWhileMemberIsUnresponsive() {
        checkAt(Duration.ZERO);
        assertThat(monitor.periodMillis()).isEqualTo(250);

        isUnresponsive = false;
        checkAt(Duration.ofSeconds(1));
        assertThat(monitor.periodMillis()).isEqualTo(1000);
    }

    /**
     * After a partition, the leader may reach this node first, while the connections to the other members are still
     * dead.
     */
    @Test
    void tracksUnreachableMembersAcrossElections() {
        canConnect = false;
        checkAt(Duration.ZERO);
        isUnresponsive = false;
        canConnect = true;
        checkAt(Duration.ofSeconds(1));

        assertThat(reconnected).containsExactly(MEMBER.id());
    }

    @Test
    void reconnectsWhenReachableMemberStaysUnresponsive() {
        checkAt(Duration.ZERO);
        checkAt(Duration.ofSeconds(2));
        assertThat(reconnected).isEmpty();

        checkAt(Duration.ofSeconds(4));
        checkAt(Duration.ofSeconds(8));
        assertThat(reconnected).hasSize(1);

        checkAt(Duration.ofSeconds(11));
        assertThat(reconnected).hasSize(2);
    }

    @Test
    void doesNotProbeResponsiveMembers() {
        isUnresponsive = false;
        monitor.check();

        assertThat(probes).hasValue(0);
    }

    private void checkAt(Duration time) {
        nanos = time.toNanos();
        monitor.check();
    }
}
