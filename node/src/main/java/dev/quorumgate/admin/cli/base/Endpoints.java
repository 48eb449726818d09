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
 */
public final class Endpoints implements AutoCloseable {
    static {
        // Otherwise Netty loads the node's logging library, which takes longer than the call itself.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        // Unpacking Netty's native library is not worthwhile for a single connection.
        System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    }

    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SERVING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final List<String> given;
    private final int localPort;
    private List<String> addresses;
    private final Optional<MutualTls> tls;
    private final long deadlineNanos;
    private final Duration attempt;
    private @Nullable ManagedChannel channel;
    private String answering = "";

    /**
     * Normalizes the endpoint addresses and starts the command's timeout.
     *
     * @param addresses the admin addresses, or an empty list for the local node
     * @param localPort the admin port of the local node
     * @param timeout the timeout for the whole command
     * @param attempt the timeout for one connection attempt, so that a long-running command does not wait hours for a
     *     frozen node
     * @param tls the TLS configuration, or empty for plaintext
     */
    Endpoints(List<String> addresses, int localPort, Duration timeout, Duration attempt, Optional<MutualTls> tls) {
        this.localPort = localPort;
        this.attempt = attempt;
        this.tls = tls;
        this.given = addresses.stream()
                .filter(each -> !each.isBlank())
                .map(each -> each.replaceFirst("^https?://", "").replaceFirst("/$", ""))
                .map(each -> each.matches(".*:\\d+") ? each : each + ":" + Member.ADMIN_PORT)
                .distinct()
                .toList();
        this.addresses = givenOrLocal();
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    private List<String> givenOrLocal() {
        return given.isEmpty() ? LocalEndpoint.find(Machine.LOCAL, localPort, tls.isPresent()) : given;
    }

    /**
     * Returns an admin service stub for the selected node, with the command's remaining time as its deadline.
     *
     * @throws CliException if no node can be reached
     */
    public AdminServiceBlockingStub stub() {
        return AdminServiceGrpc.newBlockingStub(channel()).withDeadlineAfter(nanosLeft(), TimeUnit.NANOSECONDS);
    }

    /** Returns an admin service stub whose deadline is the command's remaining time, capped at the given limit. */
    public AdminServiceBlockingStub stub(Duration most) {
        return AdminServiceGrpc.newBlockingStub(channel())
                .withDeadlineAfter(upTo(most).toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns an admin service stub without a deadline, for callers that set a timeout for each step. */
    public AdminServiceBlockingStub stubWithoutDeadline() {
        return AdminServiceGrpc.newBlockingStub(channel());
    }

    /** Returns all endpoints, in the order in which they are tried. */
    public List<String> addresses() {
        return addresses;
    }

    /** Moves endpoints that are known to accept connections to the front of the list. */
    public void prefer(List<String> open) {
        addresses = Stream.concat(open.stream(), addresses.stream()).distinct().toList();
    }

    /** Returns the address of the selected endpoint, or an empty string before the first call. */
    public String answering() {
        return answering;
    }

    public Duration left() {
        return Duration.ofNanos(nanosLeft());
    }

    public Duration upTo(Duration most) {
        return Duration.ofNanos(Math.min(most.toNanos(), nanosLeft()));
    }

    /**
     * Closes the connection, so that the next call selects an endpoint again. Use this only to retry calls that are
     * safe to repeat.
     */
    public void startOver() {
        close();
        channel = null;
        addresses = givenOrLocal();
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    private long nanosLeft() {
        return Math.max(1, deadlineNanos - System.nanoTime());
    }

    private ManagedChannel channel() {
        if (channel == null) {
            channel = connect();
        }
        return channel;
    }

    /**
     * Connects to the endpoints in order, with staggered starts. Earlier attempts continue while the next endpoint is
     * tried, because every attempt may be slow on a busy machine.
     */
    private ManagedChannel connect() {
        long begun = System.nanoTime();
        // Divide the remaining time equally among the endpoints and the call itself.
        long end = begun + Math.min(attempt.toNanos(), nanosLeft() / (addresses.size() + 1) * addresses.size());
        Map<String, ManagedChannel> candidates = new LinkedHashMap<>();
        for (String address : addresses) {
            candidates.put(address, open(address));
            boolean isLast = candidates.size() == addresses.size();
            answering = firstReady(candidates, isLast ? end : Math.min(end, System.nanoTime() + CONNECT_NANOS));
            if (!answering.isEmpty()) {
                ManagedChannel connected = servingOr(Objects.requireNonNull(candidates.remove(answering)), candidates);
                candidates.values().forEach(ManagedChannel::shutdownNow);
                return connected;
            }
        }
        long timeout = System.nanoTime() - begun;
        List<CliException> failures = new ArrayList<>();
        candidates.forEach((address, candidate) -> failures.add(whyNot(candidate, address, timeout)));
        candidates.values().forEach(ManagedChannel::shutdownNow);
        throw worst(failures);
    }

    private ManagedChannel open(String address) {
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
    private ManagedChannel servingOr(ManagedChannel connected, Map<String, ManagedChannel> others) {
        if (addresses.size() == 1 || serves(connected)) {
            return connected;
        }
        addresses.stream()
                .filter(address -> !address.equals(answering))
                .forEach(address -> others.computeIfAbsent(address, this::open));
        long end = System.nanoTime() + Math.min(SERVING_NANOS, nanosLeft() / 4);
        for (String next = firstReady(others, end); !next.isEmpty(); next = firstReady(others, end)) {
            ManagedChannel other = Objects.requireNonNull(others.remove(next));
            if (serves(other)) {
                connected.shutdownNow();
                answering = next;
                return other;
            }
            other.shutdownNow();
        }
        return connected;
    }

    private boolean serves(ManagedChannel candidate) {
        try {
            return HealthGrpc.newBlockingStub(candidate)
                            .withDeadlineAfter(Math.min(SERVING_NANOS, nanosLeft()), TimeUnit.NANOSECONDS)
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
    private static String firstReady(Map<String, ManagedChannel> candidates, long end) {
        Semaphore changes = new Semaphore(0);
        try {
            do {
                int failed = 0;
                for (Map.Entry<String, ManagedChannel> each : candidates.entrySet()) {
                    ConnectivityState state = each.getValue().getState(true);
                    if (state == ConnectivityState.READY) {
                        return each.getKey();
                    }
                    failed += state == ConnectivityState.TRANSIENT_FAILURE ? 1 : 0;
                    each.getValue().notifyWhenStateChanged(state, changes::release);
                }
                if (failed == candidates.size()) {
                    return "";
                }
            } while (changes.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "";
    }

    /**
     * Returns an exception that explains why a channel has not connected. Uses a status call, which has no side effects
     * and immediately reports the cause on a failed channel.
     */
    private CliException whyNot(ManagedChannel candidate, String address, long timeoutNanos) {
        if (candidate.getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
            return new CliException(
                    ExitCode.UNREACHABLE,
                    address + ": no connection within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
        }
        try {
            ClientCalls.blockingUnaryCall(
                    candidate,
                    AdminServiceGrpc.getStatusMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(Math.min(CONNECT_NANOS, nanosLeft()), TimeUnit.NANOSECONDS),
                    StatusRequest.getDefaultInstance());
            return new CliException(ExitCode.UNREACHABLE, address + ": connecting took too long; try again");
        } catch (StatusRuntimeException e) {
            return ServerErrors.unreachable(address, e);
        }
    }

    private CliException worst(List<CliException> failures) {
        ExitCode code = failures.stream().anyMatch(each -> each.exitCode() == ExitCode.AUTHENTICATION)
                ? ExitCode.AUTHENTICATION
                : ExitCode.UNREACHABLE;
        StringBuilder text = new StringBuilder(
                failures.size() == 1 ? "cannot reach the endpoint " : "cannot reach any endpoint:\n  ");
        text.append(String.join(
                "\n  ", failures.stream().map(CliException::getMessage).toList()));
        Optional<String> proxy = JvmProxy.adviceForGrpc(addresses);
        if (proxy.isPresent()) {
            text.append('\n').append(proxy.get());
        } else if (code == ExitCode.UNREACHABLE) {
            text.append("\nset --endpoints or QUORUMGATE_ENDPOINTS to the admin ports of nodes: HOST:9192,...");
        }
        return new CliException(code, text.toString());
    }
}
