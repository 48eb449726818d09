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
    private final List<String> notifiedAddresses = new ArrayList<>();
    private Optional<String> dnsRecord = Optional.empty();
    private final DnsCache cache = new DnsCache(
            "n1", name -> InetAddress.getAllByName(dnsRecord.orElseThrow(UnknownHostException::new)), lookups::add);

    @Test
    void onlySuccessfulLookupChangesAddress() {
        addListener();
        for (String response : List.of("", "127.0.0.2", "127.0.0.2", "", "127.0.0.3")) {
            simulateLookup(response);
        }

        assertThat(notifiedAddresses).containsExactly("[]", "[/127.0.0.2]", "[/127.0.0.3]");
    }

    @Test
    void newListenersGetCachedAddressWhileLookupHangs() {
        simulateLookup("127.0.0.2");
        addListener();
        addListener();

        assertThat(notifiedAddresses).containsExactly("[/127.0.0.2]", "[/127.0.0.2]");
        assertThat(lookups).hasSize(1);
    }

    @Test
    void channelAcceptsIpv6Address() {
        try (RpcChannels channels = new RpcChannels(Optional.empty())) {
            assertThat(channels.channelTo("[::1]:9192").authority()).isEqualTo("[::1]:9192");
        }
    }

    private void addListener() {
        cache.subscribe(() -> notifiedAddresses.add(cache.cachedAddresses().toString()));
    }

    private void simulateLookup(String response) {
        dnsRecord = Optional.of(response).filter(each -> !each.isEmpty());
        cache.refresh();
        lookups.remove().run();
    }
}
