package dev.quorumgate.app;

import dev.quorumgate.app.bootstrap.BootstrapRestore;
import dev.quorumgate.app.bootstrap.DataDirectoryCheck;
import dev.quorumgate.app.bootstrap.PushgatewayTakeover;
import dev.quorumgate.app.wiring.BindCheck;
import dev.quorumgate.app.wiring.HeapFlagsCheck;
import dev.quorumgate.app.wiring.NodeTls;
import dev.quorumgate.cluster.alarms.DiskSpaceMonitor;
import dev.quorumgate.cluster.recovery.DataIntegrityCheck;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code serve --check}: reports what would prevent a node from starting, without starting it. */
final class Preflight {
    /** How much is checked. Each scope includes those before it. */
    enum Scope {
        /** The flags, the files that they name, and the permissions. This works while the node runs. */
        CONFIG,
        /** That no other process uses the addresses or the data directory. */
        ADDRESSES,
        /** The content of the data directory, and the file of a Pushgateway. This takes about as long as a start. */
        ALL
    }

    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    /** The launcher sets this property if the check has the user and the permissions of the systemd service. */
    private static final boolean IS_SERVICE = Boolean.getBoolean("quorumgate.asService");

    /** The launcher sets this to the process ID of the running service, if the check sees all of its settings. */
    private static final long SERVICE_PID = Long.getLong("quorumgate.servicePid", 0);

    /**
     * The findings, one line each.
     *
     * @param warnings settings that do not fail the check, but are probably not meant
     */
    record Result(List<String> problems, List<String> warnings) {}

    private record Listener(String flag, ListenAddress address) {}

    private final NodeConfig config;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private Preflight(NodeConfig config) {
        this.config = config;
    }

    static Result check(NodeConfig config, Scope scope) {
        Preflight preflight = new Preflight(config);
        preflight.checkFiles();
        preflight.checkOverlaps();
        preflight.run(() -> HeapFlagsCheck.requireRoom(config.push()));
        if (scope != Scope.CONFIG) {
            // first, because a stopping process uses its addresses until it releases the directory
            preflight.run(() -> preflight.checkDataDirectory(scope == Scope.ALL));
            preflight.checkAddresses();
        } else if (IS_SERVICE) {
            preflight.checkPermissions();
            preflight.checkOtherProcesses();
        }
        if (scope == Scope.ALL) {
            preflight.run(() -> PushgatewayTakeover.due(config));
        }
        preflight.addWarnings(scope);
        return new Result(preflight.problems.stream().distinct().toList(), preflight.warnings);
    }

    private void addWarnings(Scope scope) {
        warnings.addAll(HeapFlagsCheck.withOtherWarnings(config));
        config.backups()
                .map(NodeConfig.Backups::directory)
                .filter(directory -> !Files.isDirectory(directory) || !Files.isWritable(directory))
                .ifPresent(directory -> warnings.add(
                        "--backup.path: '" + directory + "' is not a writable directory, so backups will fail"));
        if (scope == Scope.CONFIG && !IS_SERVICE) {
            // These are not errors, because the node may run as another user, or on another machine.
            Preflight preflight = new Preflight(config);
            preflight.checkPermissions();
            warnings.addAll(preflight.problems);
        }
        if (IS_SERVICE) {
            warnings.addAll(storageWarnings(config.storage()));
        }
    }

    /** With these data directories, the service starts, but without its data. */
    private static List<String> storageWarnings(Path storage) {
        List<String> warnings = new ArrayList<>();
        if (storage.startsWith("/tmp") || storage.startsWith("/var/tmp")) {
            warnings.add("--storage.path: with PrivateTmp=yes, systemd deletes '" + storage
                    + "' whenever the service stops");
        }
        String usual = System.getenv("STATE_DIRECTORY");
        if (usual != null && DataLayout.belongsToANode(Path.of(usual)) && !DataLayout.belongsToANode(storage)) {
            warnings.add(
                    "--storage.path: the node would start empty; to keep its data, stop the service and move the contents of '"
                            + usual + "' to '" + storage + "'");
        }
        return warnings;
    }

    /** The service creates this directory at each start, and becomes its owner. */
    private static boolean isProvidedBySystemd(Path directory) {
        String provided = System.getenv("STATE_DIRECTORY");
        return provided != null && directory.startsWith(provided);
    }

    private void checkFiles() {
        run(() -> {
            try (WebConfigFile web = WebConfigFile.open(config.web().configFile())) {
                web.expiryWarning().ifPresent(warnings::add);
            }
        });
        run(() -> NodeTls.open(config.cluster()).ifPresent(NodeTls::close));
    }

    private void checkPermissions() {
        if (!isProvidedBySystemd(config.storage())) {
            run(() -> {
                DataDirectory.requireWritable(config.storage());
                DataDirectory.requireWritable(DataLayout.raft(config.storage()));
            });
        }
        listeners().forEach(each -> run(() -> BindCheck.requirePermitted(each.flag(), each.address())));
    }

    /** The other checks bind one address at a time, so they cannot find two flags with the same one. */
    private void checkOverlaps() {
        List<Listener> all = listeners();
        for (int i = 0; i < all.size(); i++) {
            Listener one = all.get(i);
            all.stream()
                    .skip(i + 1L)
                    .filter(other -> one.address().overlaps(other.address()))
                    .findFirst()
                    .ifPresent(other -> problems.add(one.flag() + ": '" + one.address() + "' conflicts with "
                            + other.flag() + "=" + other.address() + "; choose another port"));
        }
    }

    /** A stopped service is exempt: a restart cannot take it down, and the Pushgateway that it replaces may still have the port. */
    private void checkOtherProcesses() {
        if (SERVICE_PID != 0) {
            ListeningSockets.read(Path.of("/proc/" + SERVICE_PID))
                    .ifPresent(sockets -> listeners().stream()
                            .filter(each -> sockets.mayBlock(each.address()))
                            .forEach(this::requireFree));
        }
    }

    private void checkAddresses() {
        run(() -> HttpServer.requireFree(config.web()));
        grpcListeners().forEach(this::requireFree);
    }

    private void requireFree(Listener listener) {
        run(() -> BindCheck.require(listener.flag(), listener.address()));
    }

    private List<Listener> listeners() {
        List<ListenAddress> web =
                config.web().systemdSocket() ? List.of() : config.web().listenAddresses();
        return Stream.concat(
                        web.stream().map(address -> new Listener("--web.listen-address", address)),
                        grpcListeners().stream())
                .toList();
    }

    private List<Listener> grpcListeners() {
        List<Listener> listeners = new ArrayList<>();
        listeners.add(new Listener("--cluster.listen-address", config.cluster().listenAddress()));
        listeners.add(new Listener("--admin.listen-address", config.cluster().adminListenAddress()));
        config.otlp()
                .grpcAddress()
                .ifPresent(address -> listeners.add(new Listener("--otlp.grpc-listen-address", address)));
        return listeners;
    }

    private void checkDataDirectory(boolean withContent) throws IOException, InterruptedException {
        Path disk = DataDirectory.requireWritable(config.storage());
        run(() -> DiskSpaceMonitor.requireRoom(disk, config.storageReserveBytes()));
        Optional<DataDirectory> used = DataDirectory.openIfUsedBefore(config.storage(), NodeAssembly.PREDECESSOR_MAX);
        if (used.isEmpty()
                && config.restoreFrom().isPresent()
                && config.cluster().join().isEmpty()
                && !config.cluster().autoJoins()) {
            BootstrapRestore.requireBackup(config.restoreFrom().get());
        }
        if (used.isPresent()) {
            try (DataDirectory directory = used.get()) {
                if (withContent) {
                    DataIntegrityCheck.requireReadable(
                            directory, DataDirectoryCheck.dryRun(directory, config.cluster()));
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
