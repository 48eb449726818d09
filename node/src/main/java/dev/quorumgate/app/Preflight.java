package dev.quorumgate.app;

import dev.quorumgate.app.bootstrap.DataFolderCheck;
import dev.quorumgate.app.bootstrap.FirstRestore;
import dev.quorumgate.app.bootstrap.Takeover;
import dev.quorumgate.app.wiring.FreeAddress;
import dev.quorumgate.app.wiring.HeapFlags;
import dev.quorumgate.app.wiring.NodeTls;
import dev.quorumgate.cluster.alarms.DiskWatch;
import dev.quorumgate.cluster.recovery.DataCheck;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.storage.folder.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code serve --check}: reports what would prevent a node from starting, without starting it. */
final class Preflight {
    /** How much is checked. Each scope includes those before it. */
    enum Scope {
        /** The flags and the files that they name. This works while the node runs. */
        CONFIG,
        /** That no other process uses the addresses or the data folder. */
        ADDRESSES,
        /** The content of the data folder, and the file of a Pushgateway. This takes about as long as a start. */
        ALL
    }

    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    private final NodeConfig config;
    private final List<String> problems = new ArrayList<>();

    private Preflight(NodeConfig config) {
        this.config = config;
    }

    /** One line for each problem. */
    static List<String> problems(NodeConfig config, Scope scope) {
        Preflight preflight = new Preflight(config);
        preflight.checkFiles();
        preflight.run(() -> HeapFlags.requireRoom(config.push()));
        if (scope != Scope.CONFIG) {
            // first, because a stopping process uses its addresses until it releases the folder
            preflight.run(() -> preflight.checkDataFolder(scope == Scope.ALL));
            preflight.checkAddresses();
        }
        if (scope == Scope.ALL) {
            preflight.run(() -> Takeover.due(config));
        }
        return preflight.problems;
    }

    /** Settings that do not fail the check, but are probably not meant. */
    static List<String> warnings(NodeConfig config, Scope scope) {
        List<String> warnings = new ArrayList<>(HeapFlags.withOtherWarnings(config));
        config.backups()
                .map(NodeConfig.Backups::folder)
                .filter(folder -> !Files.isDirectory(folder) || !Files.isWritable(folder))
                .ifPresent(folder -> warnings.add("--backup.path: '" + folder
                        + "' is no folder that this user may write to, so backups will fail"));
        if (scope == Scope.CONFIG && !isProvidedBySystemd(config.storage())) {
            try {
                DataFolder.requireWritable(config.storage());
            } catch (IOException e) {
                // This is no error, because such a check may run as another user, or on another machine.
                warnings.add(String.valueOf(e.getMessage()));
            }
        }
        return warnings;
    }

    /** The service creates this folder at each start, and becomes its owner. */
    private static boolean isProvidedBySystemd(Path folder) {
        String provided = System.getenv("STATE_DIRECTORY");
        return provided != null && folder.startsWith(provided);
    }

    private void checkFiles() {
        run(() -> WebConfigFile.open(config.web().configFile()).close());
        run(() -> NodeTls.open(config.cluster()).ifPresent(NodeTls::close));
    }

    private void checkAddresses() {
        run(() -> HttpServer.requireFree(config.web()));
        run(() ->
                FreeAddress.require("--cluster.listen-address", config.cluster().listenAddress()));
        run(() -> FreeAddress.require("--admin.listen-address", config.cluster().adminListenAddress()));
        config.otlp()
                .grpcAddress()
                .ifPresent(address -> run(() -> FreeAddress.require("--otlp.grpc-listen-address", address)));
    }

    private void checkDataFolder(boolean withContent) throws IOException, InterruptedException {
        Path disk = DataFolder.requireWritable(config.storage());
        run(() -> DiskWatch.requireRoom(disk, config.storageReserveBytes()));
        Optional<DataFolder> used = DataFolder.openIfUsedBefore(config.storage(), NodeAssembly.PREDECESSOR_MAX);
        if (used.isEmpty()
                && config.restoreFrom().isPresent()
                && config.cluster().join().isEmpty()
                && !config.cluster().autoJoins()) {
            FirstRestore.requireBackup(config.restoreFrom().get());
        }
        if (used.isPresent()) {
            try (DataFolder folder = used.get()) {
                if (withContent) {
                    DataCheck.requireReadable(folder, DataFolderCheck.dryRun(folder, config.cluster()));
                }
            }
        }
    }

    private void run(Check check) {
        try {
            check.run();
        } catch (IOException e) {
            String.valueOf(e.getMessage()).lines().forEach(problems::add);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
