package dev.quorumgate.admin.cli.base;

import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the node of this machine, for a command without endpoints. A member may listen only on the address that the other members use. */
final class LocalEndpoint {

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);

    private LocalEndpoint() {}

    /** The addresses to try. With TLS, the host name comes first, because a certificate may have no IP address. */
    static List<String> find(Machine machine, int port, boolean usesTls) {
        List<String> found = new ArrayList<>();
        if (usesTls
                && !machine.hostName().isEmpty()
                && machine.locate(machine.hostName()) != Machine.Location.ELSEWHERE) {
            firstOpen(List.of(machine.hostName()), port).ifPresent(found::add);
        }
        firstOpen(List.of(LOOPBACK), port)
                .or(() -> firstOpen(machine.addresses(), port))
                .ifPresent(found::add);
        return found.isEmpty() ? List.of(LOOPBACK + ":" + port) : found;
    }

    private static Optional<String> firstOpen(List<String> hosts, int port) {
        return hosts.stream()
                .map(host -> new ListenAddress(host, port).toString())
                .filter(address ->
                        PortCheck.problem(address, CONNECT_TIMEOUT).join().isEmpty())
                .findFirst();
    }
}
