package dev.quorumgate;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates ports for servers that must know their port before they bind. The ports are below the ephemeral range,
 * because another test or an outgoing connection could get an ephemeral port while the server is down.
 */
public final class FreePorts {
    private static final int LOWEST = 12_000;
    private static final int COUNT = 20_000;

    /**
     * The next port offset. It starts at a value derived from the process ID, so that parallel JVMs try different
     * ports.
     */
    private static final AtomicInteger nextOffset =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 331 % COUNT));

    private FreePorts() {}

    /** Returns a free port that has not yet been allocated in this JVM. */
    public static int allocate() {
        for (int attempt = 0; attempt < COUNT; attempt++) {
            int port = LOWEST + Math.floorMod(nextOffset.getAndIncrement(), COUNT);
            try (ServerSocket probe = new ServerSocket(port)) {
                return probe.getLocalPort();
            } catch (IOException e) {
                // The port is in use, so try the next port.
            }
        }
        throw new IllegalStateException("no free port from " + LOWEST + " on");
    }
}
