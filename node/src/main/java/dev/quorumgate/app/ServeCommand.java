package dev.quorumgate.app;

import dev.quorumgate.app.bootstrap.BootstrapRestore;
import dev.quorumgate.app.bootstrap.MemberRemovedException;
import dev.quorumgate.app.bootstrap.RestartBootstrapException;
import dev.quorumgate.app.lifecycle.CompilerPriority;
import dev.quorumgate.app.lifecycle.NodeExitCode;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.config.FlagHelp;
import dev.quorumgate.config.InvalidConfigException;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.IOException;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code quorumgate serve}, which runs a node until it is stopped. */
final class ServeCommand {
    private static final Logger logger = LoggerFactory.getLogger(ServeCommand.class);

    private static final Set<String> HELP_FLAGS = Set.of("-h", "--help", "--help-long", "--help-man");
    private static final Map<String, Preflight.Scope> CHECK_FLAGS = Map.of(
            "--check", Preflight.Scope.ALL,
            "--check=addresses", Preflight.Scope.ADDRESSES,
            "--check=config", Preflight.Scope.CONFIG);

    private ServeCommand() {}

    static String formatFlagHelp() {
        return "Flags, with their defaults and environment variables:\n\n" + FlagHelp.render();
    }

    static void run(List<String> arguments) {
        if (arguments.stream().anyMatch(HELP_FLAGS::contains)) {
            Main.printAndExit("usage: quorumgate serve [--check[=config|addresses]] [flags]\n\n"
                    + "--check reports everything that would prevent a start, without starting a node. --check=config checks the flags,\n"
                    + "their files, permissions and port conflicts, and works while the node runs. --check=addresses requires all ports to be free.\n"
                    + "Without other flags, an installed package checks the settings of the systemd service.\n\n"
                    + formatFlagHelp());
            return;
        }
        if (arguments.contains("--version")) {
            Main.printAndExit(BuildInfo.load().formatVersionOutput());
            return;
        }
        NodeConfig config;
        try {
            config = NodeConfigReader.read(
                    arguments.stream()
                            .filter(each -> !CHECK_FLAGS.containsKey(each))
                            .toList(),
                    System.getenv());
        } catch (InvalidConfigException e) {
            System.err.print(formatError(e));
            System.exit(NodeExitCode.USAGE.number());
            return;
        }
        Optional<Preflight.Scope> checkScope = arguments.stream()
                .map(CHECK_FLAGS::get)
                .filter(Objects::nonNull)
                .findFirst();
        if (checkScope.isPresent()) {
            Logging.configure(config.log());
            Preflight.Result result = Preflight.check(config, checkScope.get());
            List<String> problems = result.problems();
            Logging.shutdown();
            result.warnings().forEach(warning -> System.err.println("quorumgate serve: warning: " + warning));
            problems.forEach(problem -> System.err.println("quorumgate serve: " + problem));
            if (problems.isEmpty()) {
                System.err.println("quorumgate serve: the check passed");
            }
            System.exit((problems.isEmpty() ? NodeExitCode.STOPPED : NodeExitCode.CANNOT_START).number());
        }
        // A member's DNS name may resolve to a new address after a restart, so the JVM must not keep the old address.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        Logging.configure(config.log());
        CompilerPriority.lowerIfRequested();
        try {
            startNode(config, arguments, new ShutdownHook());
        } catch (MemberRemovedException e) {
            Logging.shutdownWithMessage(formatError(e));
            Runtime.getRuntime().halt(NodeExitCode.REMOVED.number());
        } catch (IOException | InvalidConfigException e) {
            Logging.shutdownWithMessage(formatError(e));
            Runtime.getRuntime().halt(NodeExitCode.CANNOT_START.number());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            // Halt, because the threads of components that have already started would keep the process alive.
            logger.error("the start failed unexpectedly", e);
            Logging.shutdownWithMessage("quorumgate serve: the start failed: " + e + "; the log has the details\n");
            Runtime.getRuntime().halt(NodeExitCode.CANNOT_START.number());
        }
    }

    private static void startNode(NodeConfig config, List<String> arguments, ShutdownHook shutdownHook)
            throws IOException, InterruptedException, InvalidConfigException {
        NodeAssembly node = new NodeAssembly(config, new Supervisor(), shutdownHook);
        shutdownHook.install(node::close, node::closeWithoutDrain);
        try {
            node.start();
        } catch (RestartBootstrapException e) {
            logger.info(e.getMessage());
            node.closeWithoutDrain();
            List<String> restartArguments = new ArrayList<>(arguments);
            if (e.joinAddresses().isPresent()) {
                restartArguments.add("--cluster.join=" + e.joinAddresses().get());
            } else {
                try (DataDirectory directory = DataDirectory.open(config.storage())) {
                    BootstrapRestore.run(config, directory);
                }
            }
            startNode(NodeConfigReader.read(restartArguments, System.getenv()), restartArguments, shutdownHook);
        }
    }

    private static String formatError(Exception failure) {
        return String.valueOf(failure.getMessage())
                .lines()
                .map(line -> "quorumgate serve: " + line + "\n")
                .collect(Collectors.joining());
    }
}
