package dev.quorumgate.admin.cli.base;

import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Detects endpoints of different clusters. A command uses whichever endpoint is ready, so it would act on either
 * cluster. Runs in the background, and ignores endpoints that do not respond or have not joined a cluster.
 */
public final class ClusterIdCheck implements AutoCloseable {
    public static final String ADVICE = "correct --endpoints or QUORUMGATE_ENDPOINTS, or join that node to the cluster";

    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Map<String, Future<StatusReply>> replies = new LinkedHashMap<>();
    private final Supplier<Duration> remainingTime;

    ClusterIdCheck(
            List<String> addresses, Function<String, ManagedChannel> openChannel, Supplier<Duration> remainingTime) {
        this.remainingTime = remainingTime;
        for (String address : addresses) {
            ManagedChannel channel = openChannel.apply(address);
            channels.add(channel);
            replies.put(address, AdminServiceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance()));
        }
    }

    /** Returns a message that lists the endpoints by cluster, or empty if all belong to the same. */
    public Optional<String> findMismatch() throws InterruptedException {
        long deadline = System.nanoTime()
                + Math.min(WAIT_MAX.toNanos(), remainingTime.get().toNanos() / 2);
        Map<String, List<String>> addressesById = new LinkedHashMap<>();
        for (Map.Entry<String, Future<StatusReply>> reply : replies.entrySet()) {
            await(reply.getValue(), deadline)
                    .filter(status ->
                            hasCluster(status) && !status.getClusterId().isEmpty())
                    .ifPresent(status -> addressesById
                            .computeIfAbsent(status.getClusterId(), id -> new ArrayList<>())
                            .add(reply.getKey()));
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

    private static Optional<StatusReply> await(Future<StatusReply> reply, long deadline) throws InterruptedException {
        try {
            return Optional.of(reply.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
