package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates free local ports, each only once. The ports are below the ephemeral range, because the system could assign
 * an ephemeral port to an outgoing connection while its node is down.
 */
public final class FreePorts {
    private static final int LOWEST = 12_000;
    private static final int COUNT = 20_000;

    /** Starts at an offset derived from the PID, so that concurrent test runs use different ports. */
    private static final AtomicInteger nextOffset =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 331 % COUNT));

    private FreePorts() {}

    public static int allocate() {
        for (int attempt = 0; attempt < COUNT; attempt++) {
            int port = LOWEST + Math.floorMod(nextOffset.getAndIncrement(), COUNT);
            try (ServerSocket probe = new ServerSocket(port)) {
                return probe.getLocalPort();
            } catch (IOException e) {
                // the port is in use
            }
        }
        throw new IllegalStateException("no free port from " + LOWEST + " on");
    }
}
