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
    static List<String> find(Machine machine, int port, boolean usesTls) {
        Optional<String> open = firstOpen(List.of(LOOPBACK), port).or(() -> firstOpen(machine.addresses(), port));
        List<String> hosts = new ArrayList<>();
        if (usesTls && open.isPresent()) {
            Stream.of(machine.hostName(), machine.nameOf(open.get()))
                    .filter(name -> !name.isEmpty() && machine.locate(name).isHere())
                    .forEach(hosts::add);
        }
        hosts.add(open.orElse(LOOPBACK));
        return hosts.stream().distinct().map(host -> address(host, port)).toList();
    }

    private static Optional<String> firstOpen(List<String> hosts, int port) {
        return hosts.stream()
                .filter(host -> PortCheck.problem(address(host, port), CONNECT_TIMEOUT)
                        .join()
                        .isEmpty())
                .findFirst();
    }

    private static String address(String host, int port) {
        return new ListenAddress(host, port).toString();
    }
}
