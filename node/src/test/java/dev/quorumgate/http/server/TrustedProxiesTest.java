package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.config.AddressRange;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustedProxiesTest {
    private static final AddressRange LOOPBACK = new AddressRange(address("127.0.0.0"), 8);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            203.0.113.7                      | 203.0.113.7
            6.6.6.6, 203.0.113.7             | 203.0.113.7
            6.6.6.6,203.0.113.7, 10.1.255.3  | 203.0.113.7
            203.0.113.7, 10.2.0.0            | 10.2.0.0
            10.1.0.1                         | 10.1.0.1
            203.0.113.7:5000                 | 203.0.113.7
            ::ffff:203.0.113.7               | 203.0.113.7
            2001:db8::1, fd00::2             | 2001:db8::1
            [2001:db8::1]:5000               | 2001:db8::1
            203.0.113.7, unknown             | 127.0.0.1
            localhost                        | 127.0.0.1
            <script>, 10.1.0.1               | 10.1.0.1
            fe80::1%lo                       | 127.0.0.1
            010.0.0.1                        | 127.0.0.1
            a:b                              | 127.0.0.1
            ,                                | 127.0.0.1
            """)
    void usesLastForwardedAddressThatIsNotTrustedProxy(String header, String client) {
        TrustedProxies proxies = new TrustedProxies(
                List.of(LOOPBACK, new AddressRange(address("10.1.0.0"), 16), new AddressRange(address("fd00::"), 8)));

        assertThat(proxies.resolveClientAddress(address("127.0.0.1"), List.of(header)))
                .isEqualTo(address(client));
    }

    @Test
    void recordsClientAddressForwardedByTrustedProxy() throws IOException {
        assertThat(sourceOfARefusedPush(LOOPBACK)).isEqualTo("203.0.113.7:0");
    }

    @Test
    void ignoresForwardedForHeaderFromUntrustedPeer() throws IOException {
        assertThat(sourceOfARefusedPush()).startsWith("127.0.0.1:");
        assertThat(sourceOfARefusedPush(new AddressRange(address("10.1.0.0"), 16)))
                .startsWith("127.0.0.1:");
    }

    private static String sourceOfARefusedPush(AddressRange... trusted) throws IOException {
        try (TestServer server = TestServer.builder().trustedProxies(trusted).start()) {
            server.put("/metrics/job/a", "m 1 1234\n", "X-Forwarded-For: 6.6.6.6", "X-Forwarded-For: 203.0.113.7");
            return Objects.requireNonNull(server.log.latestView().byKey().get(GroupingKey.ofJob("a")))
                    .failure()
                    .source();
        }
    }

    private static InetAddress address(String text) {
        return AddressRange.parseIpLiteral(text).orElseThrow();
    }
}
