package dev.quorumgate.admin.cli.base;

import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the local node's admin address, for a command without {@code --endpoints}. Loopback is not enough, because a
 * member may listen only on the address that the other members use.
 */
final class LocalEndpoint {

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);

    private LocalEndpoint() {}

    /**
     * Returns the admin addresses to try for the local node. With TLS, host names come first, because the node's
     * certificate may contain no IP address.
     */
    static List<String> findAddresses(Machine machine, int port, boolean usesTls) {
        Optional<String> listeningHost =
                findListeningHost(List.of(LOOPBACK), port).or(() -> findListeningHost(machine.addresses(), port));
        List<String> hosts = new ArrayList<>();
        if (usesTls && listeningHost.isPresent()) {
            Stream.of(machine.hostName(), machine.reverseLookup(listeningHost.get()))
                    .filter(name -> !name.isEmpty() && machine.locateHost(name).isLocal())
                    .forEach(hosts::add);
        }
        hosts.add(listeningHost.orElse(LOOPBACK));
        return hosts.stream().distinct().map(host -> formatAddress(host, port)).toList();
    }

    private static Optional<String> findListeningHost(List<String> hosts, int port) {
        return hosts.stream()
                .filter(host -> PortCheck.findConnectError(formatAddress(host, port), CONNECT_TIMEOUT)
                        .join()
                        .isEmpty())
                .findFirst();
    }

    private static String formatAddress(String host, int port) {
        return new ListenAddress(host, port).toString();
    }
}
