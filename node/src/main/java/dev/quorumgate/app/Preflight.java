package dev.quorumgate.app;

import dev.quorumgate.app.bootstrap.BootstrapRestore;
import dev.quorumgate.app.bootstrap.DataDirectoryCheck;
import dev.quorumgate.app.bootstrap.InitialRules;
import dev.quorumgate.app.bootstrap.PushgatewayTakeover;
import dev.quorumgate.app.wiring.BindCheck;
import dev.quorumgate.app.wiring.HeapFlagsCheck;
import dev.quorumgate.app.wiring.MissingUsersCheck;
import dev.quorumgate.app.wiring.NodeTls;
import dev.quorumgate.cluster.alarms.DiskSpaceMonitor;
import dev.quorumgate.cluster.recovery.DataIntegrityCheck;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.rules.RuleWarnings;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Implements {@code serve --check}, which reports the errors that would prevent startup without starting a node. */
final class Preflight {
    /** Selects the checks to run. Each scope includes the preceding scopes. */
    enum Scope {
        /** Checks the flags, the files that they name, and permissions. Works while the node is running. */
        CONFIG,
        /** Also checks that no other process is using the listen addresses or the data directory. */
        ADDRESSES,
        /**
         * Also checks the data directory's content and the Pushgateway persistence file. Takes about as long as
         * startup.
         */
        ALL
    }

    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    /** Set by the launcher if the check runs with the systemd service's user and permissions. */
    private static final boolean IS_SERVICE = Boolean.getBoolean("quorumgate.asService");

    /**
     * The running service's process ID, or 0. The launcher sets it only if the check sees all of the service's
     * settings.
     */
    private static final long SERVICE_PID = Long.getLong("quorumgate.servicePid", 0);

    /**
     * The errors and warnings that the preflight check found, one line each.
     *
     * @param warnings messages about settings that pass the check, but are probably unintended
     */
    record Result(List<String> problems, List<String> warnings) {}

    private record Listener(String flag, ListenAddress address) {}

    private final NodeConfig config;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Optional<WebConfig> validWebConfig = Optional.empty();

    private Preflight(NodeConfig config) {
        this.config = config;
    }

    static Result check(NodeConfig config, Scope scope) {
        Preflight preflight = new Preflight(config);
        preflight.checkConfigFiles();
        if (scope == Scope.CONFIG) {
            preflight.checkRulesFile(/* isRequired= */ true);
        }
        preflight.checkAddressOverlaps();
        preflight.runCheck(() -> HeapFlagsCheck.requireEntryBufferFits(config.push()));
        if (scope != Scope.CONFIG) {
            // Check the directory first, because a stopping process holds its addresses until it releases the
            // directory.
            preflight.runCheck(() -> preflight.checkDataDirectory(scope == Scope.ALL));
            preflight.checkAddresses();
        } else if (IS_SERVICE) {
            preflight.checkPermissions();
            preflight.checkPortsHeldByOthers();
        }
        if (scope == Scope.ALL) {
            preflight.runCheck(() -> PushgatewayTakeover.findPending(config));
        }
        preflight.addWarnings(scope);
        return new Result(preflight.problems.stream().distinct().toList(), preflight.warnings);
    }

    private void addWarnings(Scope scope) {
        warnings.addAll(HeapFlagsCheck.allConfigWarnings(config));
        config.backups()
                .map(NodeConfig.Backups::directory)
                .filter(directory -> !Files.isDirectory(directory) || !Files.isWritable(directory))
                .ifPresent(directory -> warnings.add(
                        "--backup.path: '" + directory + "' is not a writable directory, so backups will fail"));
        if (scope == Scope.CONFIG && !IS_SERVICE) {
            // Missing permissions are only warnings, because the node may run as another user or on another machine.
            Preflight preflight = new Preflight(config);
            preflight.checkPermissions();
            warnings.addAll(preflight.problems);
        }
        if (IS_SERVICE) {
            warnings.addAll(storageWarnings(config.storage()));
        }
    }

    /** Returns warnings if the systemd service would start without its data when using the given data directory. */
    private static List<String> storageWarnings(Path storage) {
        List<String> warnings = new ArrayList<>();
        if (storage.startsWith("/tmp") || storage.startsWith("/var/tmp")) {
            warnings.add("--storage.path: with PrivateTmp=yes, systemd deletes '" + storage
                    + "' whenever the service stops");
        }
        String stateDirectory = System.getenv("STATE_DIRECTORY");
        if (stateDirectory != null
                && DataLayout.hasNodeData(Path.of(stateDirectory))
                && !DataLayout.hasNodeData(storage)) {
            warnings.add(
                    "--storage.path: the node would start empty; to keep its data, stop the service and move the contents of '"
                            + stateDirectory + "' to '" + storage + "'");
        }
        return warnings;
    }

    /**
     * Returns whether the path is in the service's state directory, which systemd creates and assigns to the service
     * user at each startup.
     */
    private static boolean isProvidedBySystemd(Path directory) {
        String stateDirectory = System.getenv("STATE_DIRECTORY");
        return stateDirectory != null && directory.startsWith(stateDirectory);
    }

    private void checkConfigFiles() {
        runCheck(() -> {
            try (WebConfigFile web = WebConfigFile.open(config.web().configFile())) {
                web.expiryWarning().ifPresent(warnings::add);
                validWebConfig = Optional.of(web.state().config());
            }
        });
        runCheck(() -> NodeTls.open(config.cluster()).ifPresent(NodeTls::close));
    }

    private void checkRulesFile(boolean isRequired) {
        try {
            if (config.rulesFile().isPresent()) {
                RulesFile file = new RulesFile(config.rulesFile().get());
                file.requireValid();
                RuleWarnings.findWithoutCluster(file.lastValidRules())
                        .forEach(warning -> warnings.add("--rules.file: " + warning));
                validWebConfig.ifPresent(web -> checkUsers(file.lastValidRules(), web));
            }
        } catch (IOException e) {
            String.valueOf(e.getMessage()).lines().forEach((isRequired ? problems : warnings)::add);
        }
    }

    private void checkUsers(Rules rules, WebConfig web) {
        MissingUsersCheck.findProblems(config.cluster().self().name(), rules, web).stream()
                .filter(problem ->
                        problem.locksOut() || config.web().configFile().isPresent())
                .map(MissingUsersCheck::formatWarning)
                .forEach(warnings::add);
    }

    private void checkPermissions() {
        if (!isProvidedBySystemd(config.storage())) {
            runCheck(() -> {
                DataDirectory.requireWritable(config.storage());
                DataDirectory.requireWritable(DataLayout.raftDirectory(config.storage()));
            });
        }
        listeners().forEach(each -> runCheck(() -> BindCheck.requirePermitted(each.flag(), each.address())));
    }

    /**
     * Checks for flags with conflicting listen addresses. The other checks cannot detect them, because they bind one
     * address at a time.
     */
    private void checkAddressOverlaps() {
        List<Listener> listeners = listeners();
        for (int i = 0; i < listeners.size(); i++) {
            Listener listener = listeners.get(i);
            listeners.stream()
                    .skip(i + 1L)
                    .filter(other -> listener.address().overlaps(other.address()))
                    .findFirst()
                    .ifPresent(other -> problems.add(listener.flag() + ": '" + listener.address() + "' conflicts with "
                            + other.flag() + "=" + other.address() + "; choose another port"));
        }
    }

    /**
     * Checks that no other process holds an address that the running service needs after a restart. Skipped for a
     * stopped service, because a restart cannot cause an outage, and the Pushgateway being replaced may still hold the
     * port.
     */
    private void checkPortsHeldByOthers() {
        if (SERVICE_PID != 0) {
            ListeningSockets.read(Path.of("/proc/" + SERVICE_PID))
                    .ifPresent(sockets -> listeners().stream()
                            .filter(each -> sockets.mayConflictWith(each.address()))
                            .forEach(this::checkAddressFree));
        }
    }

    private void checkAddresses() {
        runCheck(() -> HttpServer.requireFreeAddresses(config.web()));
        grpcListeners().forEach(this::checkAddressFree);
    }

    private void checkAddressFree(Listener listener) {
        runCheck(() -> BindCheck.requireBindable(listener.flag(), listener.address()));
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
        runCheck(() -> DiskSpaceMonitor.requireFreeSpace(disk, config.storageReserveBytes()));
        Optional<DataDirectory> existing =
                DataDirectory.openIfUsedBefore(config.storage(), NodeAssembly.DIRECTORY_LOCK_TIMEOUT);
        if (existing.isEmpty()
                && config.restoreFrom().isPresent()
                && config.cluster().joinAddresses().isEmpty()
                && !config.cluster().autoJoins()) {
            BootstrapRestore.requireBackupFile(config.restoreFrom().get());
        }
        if (existing.isEmpty()) {
            checkRulesFile(/* isRequired= */ true);
            BootstrapRestore.checkEmptyNode(config);
        } else {
            try (DataDirectory directory = existing.get()) {
                checkRulesFile(InitialRules.isPending(config.storage()));
                if (!BootstrapRestore.hasData(directory)) {
                    BootstrapRestore.checkEmptyNode(config);
                }
                if (withContent) {
                    DataIntegrityCheck.requireReadable(
                            directory, DataDirectoryCheck.dryRun(directory, config.cluster()));
                }
            }
        }
    }

    private void runCheck(Check check) {
        try {
            check.run();
        } catch (IOException e) {
            String.valueOf(e.getMessage()).lines().forEach(problems::add);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
