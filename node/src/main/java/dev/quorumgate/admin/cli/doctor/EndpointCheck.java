package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.grpc.PortCheck;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks whether the endpoints of the command line accept connections. */
final class EndpointCheck {
    private final Map<String, CompletableFuture<Optional<String>>> problems = new LinkedHashMap<>();

    /**
     * Connects to all of them at the same time.
     *
     * @param timeout for the DNS lookup, and the same for the connection
     */
    EndpointCheck(List<String> endpoints, Duration timeout) {
        for (String endpoint : endpoints) {
            problems.put(endpoint, PortCheck.problem(endpoint, timeout));
        }
    }

    /** Returns those that accept connections. */
    List<String> open() {
        return problems.entrySet().stream()
                .filter(each -> each.getValue().join().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    void report(UnreachableMemberFindings silent, Findings findings) {
        problems.forEach((endpoint, asked) -> {
            Optional<String> problem = asked.join();
            if (problem.isEmpty()) {
                findings.ok("endpoints", endpoint, "it accepts connections");
            } else if (!silent.takeEndpoint(endpoint)) {
                findings.error(
                        "endpoints",
                        endpoint,
                        problem.get(),
                        "start that node, or correct --endpoints, which expects admin ports: HOST:9192");
            }
        });
    }
}
