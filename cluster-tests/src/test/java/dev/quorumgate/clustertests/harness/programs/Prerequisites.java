package dev.quorumgate.clustertests.harness.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;

/** Skips or fails a test whose third-party program, client library or older build cannot be fetched. */
public final class Prerequisites {
    private Prerequisites() {}

    /**
     * Skips the test unless the fetch succeeded. With {@code CI=true}, fails the test instead, because a skip would go
     * unnoticed.
     */
    public static void require(boolean succeeded, String problem) {
        require(succeeded, problem, System.getenv());
    }

    /** Skips or fails the test unless the fetch succeeded, reading {@code CI} from the given environment. */
    public static void require(boolean succeeded, String problem, Map<String, String> environment) {
        if (!succeeded && "true".equals(environment.get("CI"))) {
            throw new AssertionError("CI=true requires all peers, clients and older builds: " + problem);
        }
        assumeTrue(succeeded, "skipped: " + problem);
    }
}
