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

    private final List<NodeId> renewed = new ArrayList<>();
    private final AtomicInteger checks = new AtomicInteger();
    private boolean isSilent = true;
    private boolean connects = true;
    private long nanos;
    private final ConnectionMonitor watch = new ConnectionMonitor(
            () -> Map.of(MEMBER, isSilent),
            member -> {
                checks.incrementAndGet();
                return CompletableFuture.completedFuture(connects);
            },
            renewed::add,
            () -> nanos,
            Runnable::run);

    @Test
    void reconnectsWhenTheMemberIsReachableAgain() {
        connects = false;
        check(Duration.ZERO);
        check(Duration.ofMillis(250));
        assertThat(renewed).isEmpty();

        connects = true;
        check(Duration.ofMillis(500));
        check(Duration.ofSeconds(2));

        assertThat(renewed).containsExactly(MEMBER.id());
    }

    @Test
    void checksMoreOftenWhileAMemberIsSilent() {
        check(Duration.ZERO);
        assertThat(watch.periodMillis()).isEqualTo(250);

        isSilent = false;
        check(Duration.ofSeconds(1));
        assertThat(watch.periodMillis()).isEqualTo(1000);
    }

    /**
     * After a partition, the leader may reach this node first, while the connections to the other members are still
     * dead.
     */
    @Test
    void remembersUnreachableMembersAcrossElections() {
        connects = false;
        check(Duration.ZERO);
        isSilent = false;
        connects = true;
        check(Duration.ofSeconds(1));

        assertThat(renewed).containsExactly(MEMBER.id());
    }

    @Test
    void reconnectsWhenAReachableMemberStaysSilent() {
        check(Duration.ZERO);
        check(Duration.ofSeconds(2));
        assertThat(renewed).isEmpty();

        check(Duration.ofSeconds(4));
        check(Duration.ofSeconds(8));
        assertThat(renewed).hasSize(1);

        check(Duration.ofSeconds(11));
        assertThat(renewed).hasSize(2);
    }

    @Test
    void doesNotReconnectMembersThatAnswer() {
        isSilent = false;
        watch.check();

        assertThat(checks).hasValue(0);
    }

    private void check(Duration at) {
        nanos = at.toNanos();
        watch.check();
    }
}
