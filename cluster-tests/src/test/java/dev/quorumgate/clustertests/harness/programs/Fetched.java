package dev.quorumgate.clustertests.harness.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;

/** Decides what happens to a test whose peer, client or older build cannot be fetched. */
public final class Fetched {
    private Fetched() {}

    /** Skips the test unless the fetch has succeeded. With {@code CI=true} it fails, as a skip would go unnoticed. */
    public static void require(boolean succeeded, String problem) {
        require(succeeded, problem, System.getenv());
    }

    /** The same, with other variables than those of this process. */
    public static void require(boolean succeeded, String problem, Map<String, String> environment) {
        if (!succeeded && "true".equals(environment.get("CI"))) {
            throw new AssertionError("CI=true requires all peers, clients and older builds: " + problem);
        }
        assumeTrue(succeeded, "skipped: " + problem);
    }
}
