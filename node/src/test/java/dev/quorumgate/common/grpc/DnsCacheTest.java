package dev.quorumgate.common.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DnsCacheTest {
    private final Deque<Runnable> lookups = new ArrayDeque<>();
    private final List<String> seen = new ArrayList<>();
    private Optional<String> inDns = Optional.empty();
    private final DnsCache host = new DnsCache(
            "n1", name -> InetAddress.getAllByName(inDns.orElseThrow(UnknownHostException::new)), lookups::add);

    @Test
    void onlyASuccessfulLookupChangesTheAddress() {
        follow();
        for (String response : List.of("", "127.0.0.2", "127.0.0.2", "", "127.0.0.3")) {
            lookUp(response);
        }

        assertThat(seen).containsExactly("[]", "[/127.0.0.2]", "[/127.0.0.3]");
    }

    @Test
    void newChannelsDoNotWaitForALookupThatHangs() {
        lookUp("127.0.0.2");
        follow();
        follow();

        assertThat(seen).containsExactly("[/127.0.0.2]", "[/127.0.0.2]");
        assertThat(lookups).hasSize(1);
    }

    @Test
    void aChannelTakesAnIpv6Address() {
        try (RpcChannels channels = new RpcChannels(Optional.empty())) {
            assertThat(channels.to("[::1]:9192").authority()).isEqualTo("[::1]:9192");
        }
    }

    private void follow() {
        host.follow(() -> seen.add(host.lastGood().toString()));
    }

    private void lookUp(String response) {
        inDns = Optional.of(response).filter(each -> !each.isEmpty());
        host.refresh();
        lookups.remove().run();
    }
}
