package dev.quorumgate.admin.cli.base;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.config.LocalService;
import dev.quorumgate.config.Machine;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A command with the flags for connecting to a cluster. Most commands need one connection, and extend
 * {@link OnlineCommand}. An interactive command reconnects for each step, so that waiting for the user does not count
 * toward the timeout.
 */
public abstract class ClusterCommand extends CliCommand {
    /** The additional timeout for an operation on many groups, which the cluster processes incrementally. */
    protected static final Duration BULK_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT,...",
            split = ",",
            description = "Admin addresses of nodes, HOST:9192,... The command uses the first ready node,"
                    + " or else the first reachable node. Default: QUORUMGATE_ENDPOINTS, or the local node.",
            order = 90)
    private List<String> endpoints = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "${env:QUORUMGATE_TIMEOUT:-5s}",
            converter = DurationConverter.class,
            description = "Timeout for the command, or for each connection attempt of a long-running command. Default:"
                    + " QUORUMGATE_TIMEOUT, or 5s.",
            order = 91)
    private Duration timeout = Duration.ZERO;

    @Mixin
    private TlsFlags tls = new TlsFlags();

    @Option(
            names = {"-v", "--verbose"},
            description = "Show which node responded, and how long it took.",
            order = 96)
    private boolean isVerbose;

    /** A sequence of RPCs that share a connection and a timeout. */
    protected interface RpcAction<T> {
        T run(Endpoints endpoints) throws Exception;
    }

    /**
     * Returns the overall timeout of {@link #withEndpoints}. Long-running commands override this method to extend it.
     */
    protected Duration maxWait() {
        return timeout;
    }

    protected final Duration timeout() {
        return timeout;
    }

    /** Returns true if the failed call may still have taken effect. */
    protected static boolean isOutcomeUnknown(StatusRuntimeException failure) {
        return ServerErrors.toCliException(failure).exitCode() == ExitCode.UNKNOWN;
    }

    protected final <T> T withEndpoints(RpcAction<T> action) throws Exception {
        long startNanos = System.nanoTime();
        Watchdog watchdog = Watchdog.start(maxWait(), err());
        try (Endpoints connected = connect()) {
            T result = action.run(connected);
            if (isVerbose) {
                printMessage("answered by " + connected.selectedAddress() + " in "
                        + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
            }
            return result;
        } finally {
            watchdog.stop();
        }
    }

    private Endpoints connect() {
        // An unset shell variable gives an empty flag, which must not redirect the command to the local node.
        List<String> addresses = endpoints.stream().allMatch(String::isBlank)
                ? List.of(
                        System.getenv().getOrDefault("QUORUMGATE_ENDPOINTS", "").split(",", -1))
                : endpoints;
        // Explicit endpoints may belong to another cluster than the local service.
        Optional<LocalService> service = addresses.stream().allMatch(String::isBlank)
                ? LocalService.of(System.getenv(), Machine.LOCAL)
                : Optional.empty();
        int localPort = service.map(LocalService::adminPort).orElse(Member.ADMIN_PORT);
        return new Endpoints(addresses, localPort, maxWait(), timeout, tls.loadTls(service));
    }
}
