package dev.quorumgate.admin.cli.base;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.config.Machine;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.AdminServiceGrpc.AdminServiceBlockingStub;
import dev.quorumgate.proto.admin.StatusRequest;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import io.grpc.stub.ClientCalls;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects and connects to one of a command's admin endpoints, and tracks the command's deadline. Prefers the first
 * ready node, and falls back to the first node that accepts a connection. There is no automatic failover, because a
 * call that may have taken effect must not be retried.
 *
 * <p>Every connection must pass the {@link ClusterIdCheck} before a command can use it.
 */
public final class Endpoints implements AutoCloseable {
    static {
        // Otherwise Netty loads the node's logging library, which takes longer than the call itself.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        // Unpacking Netty's native library is not worthwhile for a single connection.
        System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    }

    private static final BigInteger PORT_MAX = BigInteger.valueOf(65_535);
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READINESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The share of {@code --timeout} that a frozen endpoint adds to a command: 250 ms by default. */
    private static final int GRACE_PERIODS_PER_TIMEOUT = 20;

    private final List<String> configured;
    private final int localPort;
    private List<String> addresses;
    private final Optional<MutualTls> tls;
    private final long deadlineNanos;
    private final Duration connectTimeout;
    private @Nullable ManagedChannel channel;
    private String selectedAddress = "";
    private boolean requiresOneCluster = true;

    /**
     * Normalizes the endpoint addresses and starts the command's timeout.
     *
     * @param addresses the admin addresses, or an empty list for the local node
     * @param localPort the admin port of the local node
     * @param timeout the timeout for the whole command
     * @param connectTimeout the timeout for one connection attempt, so that a long-running command does not wait hours
     *     for a frozen node
     * @param tls the TLS configuration, or empty for plaintext
     */
    Endpoints(
            List<String> addresses, int localPort, Duration timeout, Duration connectTimeout, Optional<MutualTls> tls) {
        this.localPort = localPort;
        this.connectTimeout = connectTimeout;
        this.tls = tls;
        this.configured = addresses.stream()
                .filter(each -> !each.isBlank())
                .map(each -> each.replaceFirst("^https?://", "").replaceFirst("/$", ""))
                .map(each -> each.matches(".*:\\d+") ? each : each + ":" + Member.ADMIN_PORT)
                .distinct()
                .toList();
        this.addresses = configuredOrLocalAddresses();
        this.deadlineNanos = CommandClock.nanoTime() + timeout.toNanos();
    }

    private List<String> configuredOrLocalAddresses() {
        return configured.isEmpty()
                ? LocalEndpoint.findAddresses(Machine.LOCAL, localPort, tls.isPresent())
                : configured;
    }

    /**
     * Returns an admin service stub for the selected node, with the command's remaining time as its deadline.
     *
     * @throws CliException if no node can be reached, or the endpoints belong to different clusters
     */
    public AdminServiceBlockingStub stub() {
        return AdminServiceGrpc.newBlockingStub(channel()).withDeadlineAfter(remainingNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns an admin service stub whose deadline is the command's remaining time, capped at the given limit. */
    public AdminServiceBlockingStub stub(Duration limit) {
        return AdminServiceGrpc.newBlockingStub(channel())
                .withDeadlineAfter(remainingTimeAtMost(limit).toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns an admin service stub without a deadline, for callers that set a timeout for each step. */
    public AdminServiceBlockingStub stubWithoutDeadline() {
        return AdminServiceGrpc.newBlockingStub(channel());
    }

    /** Returns all endpoints, in the order in which they are tried. */
    public List<String> addresses() {
        return addresses;
    }

    /** Starts the check for a command that reports endpoints of different clusters itself, instead of failing. */
    public ClusterIdCheck takeOverClusterIdCheck() {
        requiresOneCluster = false;
        return startClusterIdCheck();
    }

    private ClusterIdCheck startClusterIdCheck() {
        Map<String, ManagedChannel> channels = new LinkedHashMap<>();
        for (String address : configured) {
            try {
                if (configured.size() > 1 && isPortInRange(address)) {
                    channels.put(address, openChannel(address));
                }
            } catch (CliException e) {
                // An invalid endpoint is reported only if the command needs it.
            }
        }
        return new ClusterIdCheck(channels, connectTimeout.dividedBy(GRACE_PERIODS_PER_TIMEOUT), this::remainingTime);
    }

    /** Moves endpoints that are known to accept connections to the front of the list. */
    public void moveToFront(List<String> reachable) {
        addresses =
                Stream.concat(reachable.stream(), addresses.stream()).distinct().toList();
    }

    /** Returns the address of the selected endpoint, or an empty string before the first call. */
    public String selectedAddress() {
        return selectedAddress;
    }

    public Duration remainingTime() {
        return Duration.ofNanos(remainingNanos());
    }

    public Duration remainingTimeAtMost(Duration limit) {
        return Duration.ofNanos(Math.min(limit.toNanos(), remainingNanos()));
    }

    /**
     * Closes the connection, so that the next call selects an endpoint again. Use this only to retry calls that are
     * safe to repeat.
     */
    public void resetConnection() {
        close();
        channel = null;
        addresses = configuredOrLocalAddresses();
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    private long remainingNanos() {
        return Math.max(1, deadlineNanos - CommandClock.nanoTime());
    }

    private ManagedChannel channel() {
        if (channel == null) {
            channel = requiresOneCluster && configured.size() > 1 ? connectToOneCluster() : connect();
        }
        return channel;
    }

    private ManagedChannel connectToOneCluster() {
        try (ClusterIdCheck check = startClusterIdCheck()) {
            ManagedChannel connected = connect();
            Optional<String> problem;
            try {
                problem = check.findMismatch(selectedAddress).map(mismatch -> mismatch + "\n" + ClusterIdCheck.ADVICE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                problem = Optional.of("interrupted while connecting");
            }
            if (problem.isPresent()) {
                connected.shutdownNow();
                throw new CliException(ExitCode.FAILED, problem.get());
            }
            return connected;
        }
    }

    /**
     * Connects to the endpoints in order, with staggered starts. Earlier attempts continue while the next endpoint is
     * tried, because every attempt may be slow on a busy machine.
     */
    private ManagedChannel connect() {
        long startNanos = System.nanoTime();
        // Divide the remaining time equally among the endpoints and the call itself.
        long endNanos = startNanos
                + Math.min(connectTimeout.toNanos(), remainingNanos() / (addresses.size() + 1) * addresses.size());
        Map<String, ManagedChannel> candidates = new LinkedHashMap<>();
        List<String> usable =
                addresses.stream().filter(Endpoints::isPortInRange).toList();
        for (String address : usable) {
            candidates.put(address, openChannel(address));
            boolean isLast = candidates.size() == usable.size();
            selectedAddress = awaitFirstConnected(
                    candidates, isLast ? endNanos : Math.min(endNanos, System.nanoTime() + CONNECT_NANOS));
            if (!selectedAddress.isEmpty()) {
                ManagedChannel connected =
                        preferReadyNode(Objects.requireNonNull(candidates.remove(selectedAddress)), candidates);
                candidates.values().forEach(ManagedChannel::shutdownNow);
                return connected;
            }
        }
        long elapsedNanos = System.nanoTime() - startNanos;
        List<CliException> failures = new ArrayList<>();
        addresses.stream()
                .filter(address -> !isPortInRange(address))
                .forEach(address -> failures.add(
                        new CliException(ExitCode.UNREACHABLE, address + ": the port must be at most " + PORT_MAX)));
        candidates.forEach(
                (address, candidate) -> failures.add(diagnoseConnectFailure(candidate, address, elapsedNanos)));
        candidates.values().forEach(ManagedChannel::shutdownNow);
        throw combineFailures(failures);
    }

    /** Checks the port in advance, because gRPC would throw on its resolver thread and never fail the channel. */
    private static boolean isPortInRange(String address) {
        return new BigInteger(address.substring(address.lastIndexOf(':') + 1)).compareTo(PORT_MAX) <= 0;
    }

    private ManagedChannel openChannel(String address) {
        try {
            return RpcChannels.open(address, tls);
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.USAGE, "invalid endpoint '" + address + "'; expected HOST[:PORT] or [IPV6][:PORT]");
        }
    }

    /**
     * Returns a channel to a ready node if one is found quickly, and otherwise the connected channel. The first node to
     * accept a connection may be partitioned or waiting to join.
     */
    private ManagedChannel preferReadyNode(ManagedChannel connected, Map<String, ManagedChannel> others) {
        if (addresses.size() == 1 || isNodeReady(connected)) {
            return connected;
        }
        addresses.stream()
                .filter(address -> !address.equals(selectedAddress) && isPortInRange(address))
                .forEach(address -> others.computeIfAbsent(address, this::openChannel));
        long endNanos = System.nanoTime() + Math.min(READINESS_NANOS, remainingNanos() / 4);
        for (String next = awaitFirstConnected(others, endNanos);
                !next.isEmpty();
                next = awaitFirstConnected(others, endNanos)) {
            ManagedChannel other = Objects.requireNonNull(others.remove(next));
            if (isNodeReady(other)) {
                connected.shutdownNow();
                selectedAddress = next;
                return other;
            }
            other.shutdownNow();
        }
        return connected;
    }

    private boolean isNodeReady(ManagedChannel candidate) {
        try {
            return HealthGrpc.newBlockingStub(candidate)
                            .withDeadlineAfter(Math.min(READINESS_NANOS, remainingNanos()), TimeUnit.NANOSECONDS)
                            .check(HealthCheckRequest.newBuilder()
                                    .setService(RpcServer.READINESS)
                                    .build())
                            .getStatus()
                    == ServingStatus.SERVING;
        } catch (StatusRuntimeException e) {
            return false; // the call itself will report the problem
        }
    }

    /**
     * Waits for a candidate to connect, and returns its address. Returns an empty string if the deadline passes or all
     * candidates fail.
     */
    private static String awaitFirstConnected(Map<String, ManagedChannel> candidates, long endNanos) {
        Semaphore changes = new Semaphore(0);
        try {
            do {
                int failed = 0;
                for (Map.Entry<String, ManagedChannel> candidate : candidates.entrySet()) {
                    ConnectivityState state = candidate.getValue().getState(true);
                    if (state == ConnectivityState.READY) {
                        return candidate.getKey();
                    }
                    failed += state == ConnectivityState.TRANSIENT_FAILURE ? 1 : 0;
                    candidate.getValue().notifyWhenStateChanged(state, changes::release);
                }
                if (failed == candidates.size()) {
                    return "";
                }
            } while (changes.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "";
    }

    /**
     * Returns an exception that explains why a channel has not connected. Uses a status call, which has no side effects
     * and immediately reports the cause on a failed channel.
     */
    private CliException diagnoseConnectFailure(ManagedChannel candidate, String address, long timeoutNanos) {
        if (candidate.getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
            return new CliException(
                    ExitCode.UNREACHABLE,
                    address + ": no connection within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
        }
        try {
            ClientCalls.blockingUnaryCall(
                    candidate,
                    AdminServiceGrpc.getStatusMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(
                            Math.min(CONNECT_NANOS, remainingNanos()), TimeUnit.NANOSECONDS),
                    StatusRequest.getDefaultInstance());
            return new CliException(ExitCode.UNREACHABLE, address + ": connecting took too long; try again");
        } catch (StatusRuntimeException e) {
            return ServerErrors.mapConnectFailure(address, e);
        }
    }

    private CliException combineFailures(List<CliException> failures) {
        ExitCode code = failures.stream().anyMatch(each -> each.exitCode() == ExitCode.AUTHENTICATION)
                ? ExitCode.AUTHENTICATION
                : ExitCode.UNREACHABLE;
        StringBuilder message = new StringBuilder(
                failures.size() == 1 ? "cannot reach the endpoint " : "cannot reach any endpoint:\n  ");
        message.append(String.join(
                "\n  ", failures.stream().map(CliException::getMessage).toList()));
        Optional<String> proxyAdvice = JvmProxy.adviceForGrpc(addresses);
        if (proxyAdvice.isPresent()) {
            message.append('\n').append(proxyAdvice.get());
        } else if (code == ExitCode.UNREACHABLE) {
            message.append("\nset --endpoints or QUORUMGATE_ENDPOINTS to the admin ports of nodes: HOST:9192,...");
        }
        return new CliException(code, message.toString());
    }
}
