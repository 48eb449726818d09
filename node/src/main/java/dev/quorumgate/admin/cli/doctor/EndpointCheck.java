package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.grpc.PortCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks whether the endpoints of the command line accept connections. */
public final class EndpointCheck {
    private EndpointCheck() {}

    /**
     * Connects to all of them at the same time.
     *
     * @param timeout for the DNS lookup, and the same for the connection
     * @return those that accept connections
     */
    public static List<String> run(List<String> endpoints, Duration timeout, Findings findings) {
        Map<String, CompletableFuture<Optional<String>>> problems = new LinkedHashMap<>();
        for (String endpoint : endpoints) {
            problems.put(endpoint, PortCheck.problem(endpoint, timeout));
        }
        List<String> open = new ArrayList<>();
        problems.forEach((endpoint, asked) -> {
            Optional<String> problem = asked.join();
            if (problem.isEmpty()) {
                findings.ok("endpoints", endpoint, "it takes connections");
                open.add(endpoint);
            } else {
                findings.error(
                        "endpoints",
                        endpoint,
                        problem.get(),
                        "start that node, or correct --endpoints, which names admin ports: HOST:9192");
            }
        });
        return open;
    }
}
