package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.FreePorts;
import dev.quorumgate.common.grpc.DnsCache;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a member's restart neither breaks nor repairs the link to its Raft port. */
class RaftPortProbeTest {
    private final int port = FreePorts.allocate();
    private final String address = "127.0.0.1:" + port;

    @AutoClose
    private final RaftPortProbe probe = new RaftPortProbe(new LinkProbe(address));

    @BeforeEach
    void resolveAddress() {
        DnsCache.of(address).refresh();
        await().until(() -> !DnsCache.cachedAddresses(address).isEmpty());
    }

    @Test
    void closedPortOfMemberThatIsNotRunningIsNoBrokenLink() {
        assertThat(isDownAfter(60, false)).isFalse();
        assertThat(isDownAfter(2, true)).isTrue();
    }

    @Test
    void brokenLinkOutlastsRestartOfMember() throws IOException {
        assertThat(isDownAfter(2, true)).isTrue();
        assertThat(isDownAfter(60, false)).isTrue();

        openPortUntilLinkIsUp();
    }

    @Test
    void linkThatHasWorkedSurvivesBriefFailure() throws IOException {
        assertThat(isDownAfter(2, true)).isTrue();
        openPortUntilLinkIsUp();

        assertThat(isDownAfter(5, true)).isFalse();
        assertThat(isDownAfter(5, true)).isTrue();
    }

    private void openPortUntilLinkIsUp() throws IOException {
        ServerSocket listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        try (listener) {
            await().pollInSameThread().until(() -> {
                probe.tick(true);
                return !probe.isLinkDown();
            });
        }
    }

    private boolean isDownAfter(int seconds, boolean isMemberRunning) {
        for (int i = 0; i < seconds * TickClock.PER_SECOND; i++) {
            probe.tick(isMemberRunning);
        }
        return probe.isLinkDown();
    }
}
