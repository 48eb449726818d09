package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.nio.file.Path;

/** A member of a test cluster, with its process, addresses, HTTP client and data directory. */
public record ClusterNode(String name, NodeProcess process, NodeAddress address, Gateway gateway, Path storage) {
    public boolean isRunning() {
        return process.isRunning();
    }

    public void start() throws IOException {
        process.start();
    }

    /** Kills the node with SIGKILL. */
    public void kill() throws InterruptedException {
        process.kill();
    }

    public NodeLog log() {
        return process.log();
    }

    @Override
    public String toString() {
        return name;
    }
}
