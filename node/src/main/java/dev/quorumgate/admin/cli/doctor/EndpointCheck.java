package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.grpc.PortCheck;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks whether the command's admin endpoints accept connections. */
final class EndpointCheck {
    private final Map<String, CompletableFuture<Optional<String>>> problems = new LinkedHashMap<>();

    /**
     * Starts connecting to all endpoints in parallel.
     *
     * @param timeout the timeout for the DNS lookup, and separately for the connection
     */
    EndpointCheck(List<String> endpoints, Duration timeout) {
        for (String endpoint : endpoints) {
            problems.put(endpoint, PortCheck.findConnectError(endpoint, timeout));
        }
    }

    /** Waits for the connection attempts, and returns the endpoints that accepted a connection. */
    List<String> reachableEndpoints() {
        return problems.entrySet().stream()
                .filter(each -> each.getValue().join().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    void addFindings(UnreachableMemberFindings unreachable, Findings findings) {
        problems.forEach((endpoint, probe) -> {
            Optional<String> problem = probe.join();
            if (problem.isEmpty()) {
                findings.addOk("endpoints", endpoint, "it accepts connections");
            } else if (!unreachable.tryAttributeEndpointFailure(endpoint)) {
                findings.addError(
                        "endpoints",
                        endpoint,
                        problem.get(),
                        "start that node, or correct --endpoints, which expects admin ports: HOST:9192");
            }
        });
    }
}
