package dev.quorumgate.admin.cli.base;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Builds advice for connections that failed while using the JVM's proxy. The proxy setting is often machine-wide, and
 * unknown to the user.
 */
public final class JvmProxy {
    private JvmProxy() {}

    /**
     * Returns advice on bypassing the proxy, or empty if the JDK's HTTP client connects directly. The client ignores
     * SOCKS proxies.
     */
    public static Optional<String> adviceForHttp(URI url) {
        return buildBypassAdvice(List.of(url), type -> type == Proxy.Type.HTTP);
    }

    /**
     * Returns advice on bypassing the proxy, or empty if gRPC connects directly to each {@code HOST:PORT}. gRPC uses
     * the HTTPS proxy even without TLS.
     */
    static Optional<String> adviceForGrpc(List<String> addresses) {
        return buildBypassAdvice(
                addresses.stream()
                        .map(address -> URI.create("https://" + address))
                        .toList(),
                type -> type != Proxy.Type.DIRECT);
    }

    private static Optional<String> buildBypassAdvice(List<URI> targets, Predicate<Proxy.Type> isUsed) {
        List<URI> proxied = targets.stream()
                .filter(target -> target.getHost() != null
                        && isUsed.test(selectProxy(target).type()))
                .toList();
        if (proxied.isEmpty()) {
            return Optional.empty();
        }
        InetSocketAddress proxy =
                (InetSocketAddress) selectProxy(proxied.get(0)).address();
        String hosts = proxied.stream().map(URI::getHost).distinct().collect(Collectors.joining("|"));
        // The suggested value replaces the current value, so it must include it.
        String exemptHosts = System.getProperty("http.nonProxyHosts", "");
        return Optional.of("the JVM is configured to connect through the proxy " + proxy.getHostString() + ":"
                + proxy.getPort() + "; to connect directly, add '-Dhttp.nonProxyHosts="
                + (exemptHosts.isEmpty() ? "" : exemptHosts + "|") + hosts + "' to QUORUMGATE_JAVA_OPTS");
    }

    private static Proxy selectProxy(URI target) {
        return ProxySelector.getDefault().select(target).get(0);
    }
}
