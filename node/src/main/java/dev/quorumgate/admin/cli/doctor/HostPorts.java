package dev.quorumgate.admin.cli.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Splits {@code host:port} addresses and compares their hosts. An IPv6 host keeps its brackets. */
final class HostPorts {
    private static final long LOOKUP_MILLIS_MAX = 200;

    private HostPorts() {}

    static String hostOf(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    static String portOf(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    /**
     * Returns true if two hosts have the same name or share an IP address. Returns false if the DNS lookup times out.
     */
    static boolean isSameHost(String first, String second) {
        return first.equalsIgnoreCase(second)
                || CompletableFuture.supplyAsync(() -> !Collections.disjoint(resolve(first), resolve(second)))
                        .completeOnTimeout(false, LOOKUP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                        .join();
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Returns true if the host is {@code localhost} or a literal loopback address. Performs no DNS lookup. */
    static boolean isLoopback(String host) {
        return host.equals("localhost") || host.startsWith("127.") || host.equals("[::1]");
    }
}
