package dev.quorumgate.app;

import dev.quorumgate.app.wiring.FreeAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.storage.folder.DataFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** {@code serve --check}: reports what would prevent a node from starting, without starting it. */
final class Preflight {
    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    private Preflight() {}

    /** One line for each problem. */
    static List<String> problems(NodeConfig config) {
        NodeConfig.Cluster cluster = config.cluster();
        List<String> problems = new ArrayList<>();
        // first, because a stopping process uses its addresses until it releases the folder
        run(() -> DataFolder.requireLeft(config.storage(), NodeAssembly.PREDECESSOR_MAX), problems);
        run(() -> HttpServer.requireFree(config.web()), problems);
        run(() -> FreeAddress.require("--cluster.listen-address", cluster.listenAddress()), problems);
        run(() -> FreeAddress.require("--admin.listen-address", cluster.adminListenAddress()), problems);
        return problems;
    }

    private static void run(Check check, List<String> problems) {
        try {
            check.run();
        } catch (IOException e) {
            problems.add(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
