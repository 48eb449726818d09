package dev.quorumgate.admin.cli.base;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Detects endpoints of different clusters. A command uses whichever endpoint is ready, so it would act on either
 * cluster. Runs in the background, and ignores endpoints that do not respond or have not joined a cluster.
 *
 * <p>A frozen or unreachable node never completes the HTTP/2 handshake, whereas a busy node does so promptly. The check
 * therefore waits long for a response, but only briefly for a connection.
 */
public final class ClusterIdCheck implements AutoCloseable {
    public static final String ADVICE = "correct --endpoints or QUORUMGATE_ENDPOINTS, or join that node to the cluster";

    private static final Duration WAIT_MAX = Duration.ofSeconds(2);
    private static final StatusRequest REQUEST =
            StatusRequest.newBuilder().setClusterIdOnly(true).build();

    private final Map<String, Probe> probes = new LinkedHashMap<>();
    private final Duration connectGracePeriod;
    private final Supplier<Duration> remainingTime;

    private record Probe(ManagedChannel channel, Future<Reply> reply) {}

    private record Reply(StatusReply status, long receivedNanos) {
        /** A node before 0.7.0 sends its whole status, which has an ID even if the node has no cluster yet. */
        boolean identifiesCluster() {
            return !status.getClusterId().isEmpty() && (status.getMembersCount() == 0 || hasCluster(status));
        }
    }

    /**
     * Starts asking the endpoints.
     *
     * @param channels a channel for each address, which the check closes
     * @param connectGracePeriod how long the other endpoints may take to connect after the selected one has responded
     */
    ClusterIdCheck(
            Map<String, ManagedChannel> channels, Duration connectGracePeriod, Supplier<Duration> remainingTime) {
        this.connectGracePeriod = connectGracePeriod;
        this.remainingTime = remainingTime;
        channels.forEach((address, channel) -> {
            Future<Reply> reply = Futures.transform(
                    AdminServiceGrpc.newFutureStub(channel).status(REQUEST),
                    status -> new Reply(status, System.nanoTime()),
                    MoreExecutors.directExecutor());
            probes.put(address, new Probe(channel, reply));
        });
    }

    /**
     * Returns a message that lists the endpoints by cluster, or empty if all belong to the same.
     *
     * @param selectedAddress the endpoint that the command uses, or an empty string
     */
    public Optional<String> findMismatch(String selectedAddress) throws InterruptedException {
        long startNanos = System.nanoTime();
        long deadline =
                startNanos + Math.min(WAIT_MAX.toNanos(), remainingTime.get().toNanos() / 2);
        Probe selected = probes.get(selectedAddress);
        Optional<Reply> selectedReply = selected == null ? Optional.empty() : await(selected, deadline);
        long connectDeadline = Math.min(
                deadline, selectedReply.map(Reply::receivedNanos).orElse(startNanos) + connectGracePeriod.toNanos());
        Map<String, List<String>> addressesById = new LinkedHashMap<>();
        for (Map.Entry<String, Probe> entry : probes.entrySet()) {
            Probe probe = entry.getValue();
            Optional<Reply> reply = await(probe, connectDeadline);
            if (reply.isEmpty() && probe.channel().getState(false) == ConnectivityState.READY) {
                reply = await(probe, deadline);
            }
            reply.filter(Reply::identifiesCluster)
                    .ifPresent(each -> addressesById
                            .computeIfAbsent(each.status().getClusterId(), id -> new ArrayList<>())
                            .add(entry.getKey()));
        }
        return addressesById.size() < 2
                ? Optional.empty()
                : Optional.of(addressesById.entrySet().stream()
                        .map(cluster -> String.join(",", cluster.getValue()) + " to " + cluster.getKey())
                        .collect(Collectors.joining("; ", "the endpoints belong to different clusters: ", "")));
    }

    /** Returns whether the responding node has formed or joined a cluster. */
    public static boolean hasCluster(StatusReply status) {
        return status.getMembersList().stream().anyMatch(row -> row.getReport().getRole() != Role.WAITING);
    }

    private static Optional<Reply> await(Probe probe, long deadline) throws InterruptedException {
        try {
            return Optional.of(probe.reply().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        probes.values().forEach(probe -> probe.channel().shutdownNow());
    }
}
