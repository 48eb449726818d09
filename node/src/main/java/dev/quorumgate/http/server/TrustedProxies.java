package dev.quorumgate.http.server;

import dev.quorumgate.config.AddressRange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;

/**
 * Replaces the remote address of a request from a trusted proxy with the original client's address, and port 0. Jetty's
 * own customizer trusts every peer.
 *
 * <p>Each proxy appends its peer's address to {@code X-Forwarded-For}. A client can forge the earlier entries, so the
 * header is read from right to left, up to the first untrusted address.
 */
public record TrustedProxies(List<AddressRange> proxies) implements HttpConfiguration.Customizer {
    /** Matches an address followed by the client's port, which some proxies add. */
    private static final Pattern WITH_PORT = Pattern.compile("\\[(.*)](?::\\d+)?|([^:]*):\\d+");

    @Override
    public Request customize(Request request, HttpFields.Mutable responseHeaders) {
        if (!(request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress peer)
                || !isTrusted(peer.getAddress())) {
            return request;
        }
        InetAddress client =
                resolveClientAddress(peer.getAddress(), request.getHeaders().getValuesList(HttpHeader.X_FORWARDED_FOR));
        return client.equals(peer.getAddress())
                ? request
                : withRemoteAddress(new InetSocketAddress(client, 0), request);
    }

    /** Returns the address of the client, given the values of {@code X-Forwarded-For}. */
    public InetAddress resolveClientAddress(InetAddress peer, List<String> headers) {
        String hops = String.join(",", headers);
        InetAddress client = peer;
        for (int end = hops.length(); end > 0 && isTrusted(client); ) {
            int comma = hops.lastIndexOf(',', end - 1);
            Optional<InetAddress> hop =
                    parseAddress(hops.substring(comma + 1, end).strip());
            if (hop.isEmpty()) {
                break;
            }
            client = hop.get();
            end = comma;
        }
        return client;
    }

    private static Optional<InetAddress> parseAddress(String hop) {
        Matcher withPort = WITH_PORT.matcher(hop);
        return AddressRange.parseIpLiteral(withPort.matches() ? withPort.replaceFirst("$1$2") : hop);
    }

    private boolean isTrusted(InetAddress address) {
        return proxies.stream().anyMatch(range -> range.contains(address));
    }

    private static Request withRemoteAddress(SocketAddress client, Request request) {
        ConnectionMetaData connection = new ConnectionMetaData.Wrapper(request.getConnectionMetaData()) {
            @Override
            public SocketAddress getRemoteSocketAddress() {
                return client;
            }
        };
        return new Request.Wrapper(request) {
            @Override
            public ConnectionMetaData getConnectionMetaData() {
                return connection;
            }
        };
    }
}
