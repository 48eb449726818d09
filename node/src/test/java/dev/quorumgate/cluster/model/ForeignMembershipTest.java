package dev.quorumgate.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.storage.directory.NodeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Checks that a single node rejects pushes while another cluster lists it as a member, and that another cluster's
 * misconfiguration does not stop a healthy node.
 */
class ForeignMembershipTest {
    private boolean isSingleNode = true;
    private long seconds;
    private final ForeignMembership foreignMembership = new ForeignMembership(
            new Member(NodeId.of("n1"), "h1:9191", "h1:9192"),
            () -> isSingleNode,
            () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void rejectsPushesWhileAnotherClusterPollsNodeAsMember() {
        foreignMembership.recordRequest("c2", "n1");

        assertThat(foreignMembership.rejectionReason())
                .hasValueSatisfying(reason -> assertThat(reason)
                        .startsWith("cluster c2 has this node, n1, as a member")
                        .contains("quorumgate member replace n1 n1=h1:9191:9192. "));
        seconds += 4;
        foreignMembership.recordRequest("c2", "n1~0a0b0c0d");
        seconds += 4;
        assertThat(foreignMembership.rejectionReason()).isPresent();
        seconds += 1;
        assertThat(foreignMembership.rejectionReason()).isEmpty();
    }

    @Test
    void ignoresRequestsForOtherMembersOrWithoutClusterId() {
        foreignMembership.recordRequest("c2", "n2");
        foreignMembership.recordRequest("c2", "n10");
        foreignMembership.recordRequest("c2", "");
        foreignMembership.recordRequest("", "n1");

        assertThat(foreignMembership.rejectionReason()).isEmpty();
    }

    @Test
    void multiNodeClusterIgnoresRequestsFromOtherClusters() {
        foreignMembership.recordRequest("c2", "n1");
        isSingleNode = false;

        assertThat(foreignMembership.rejectionReason()).isEmpty();
        foreignMembership.recordRequest("c2", "n1");
        isSingleNode = true;
        assertThat(foreignMembership.rejectionReason()).isEmpty();
    }
}
