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
 * {@link OnlineCommand}. A command that waits for the user connects for each step, so that the wait has no timeout.
 */
public abstract class ClusterCommand extends CliCommand {
    /** The additional time for a command that concerns many groups, which the cluster does in steps. */
    protected static final Duration STEPS = Duration.ofMinutes(2);

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT,...",
            split = ",",
            defaultValue = "${env:QUORUMGATE_ENDPOINTS:-}",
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

    /** Calls that share a connection and a timeout. */
    protected interface Calls<T> {
        T run(Endpoints endpoints) throws Exception;
    }

    /** The timeout of {@link #withEndpoints}. A command that waits for something adds its own time. */
    protected Duration maxWait() {
        return timeout;
    }

    protected final Duration timeout() {
        return timeout;
    }

    /** Whether a call may have had its effect although it failed. */
    protected static boolean isOutcomeUnknown(StatusRuntimeException failure) {
        return ServerErrors.of(failure).exitCode() == ExitCode.UNKNOWN;
    }

    protected final <T> T withEndpoints(Calls<T> calls) throws Exception {
        long begun = System.nanoTime();
        Watchdog watchdog = Watchdog.after(maxWait(), err());
        try (Endpoints connected = connect()) {
            T result = calls.run(connected);
            if (isVerbose) {
                say("answered by " + connected.answering() + " in " + (System.nanoTime() - begun) / 1_000_000 + " ms");
            }
            return result;
        } finally {
            watchdog.stop();
        }
    }

    private Endpoints connect() {
        // Other endpoints may belong to another cluster.
        Optional<LocalService> service = endpoints.stream().allMatch(String::isBlank)
                ? LocalService.of(System.getenv(), Machine.LOCAL)
                : Optional.empty();
        int localPort = service.map(LocalService::adminPort).orElse(Member.ADMIN_PORT);
        return new Endpoints(endpoints, localPort, maxWait(), timeout, tls.tls(service));
    }
}
