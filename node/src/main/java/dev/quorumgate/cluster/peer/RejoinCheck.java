package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RejoinInstructions;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.peer.GreetReply;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Checks that a restarting member's data directory is not an old copy from an earlier cluster with the same members.
 * Before Raft starts, the node asks the other members once whether they recognize the directory.
 *
 * <p>If the cluster IDs differ, Ratis keeps the clusters apart. Only a quorum-confirmed member can then fail the check,
 * so that one node with a wrong directory cannot prevent the others from starting. Clusters created by the earliest
 * versions, or restored twice from the same backup, can share an ID. In that case, a mismatch reported by any member
 * fails the check.
 */
final class RejoinCheck {
    /**
     * The time to wait for the first handshake response. A powered-off machine does not refuse connections, so it takes
     * the full timeout unless another member responds.
     */
    static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration OTHER_RESPONSES_TIMEOUT = Duration.ofMillis(300);

    private final DataDirectory.Identity self;
    private final Function<Member, CompletableFuture<GreetReply>> sendHandshake;

    RejoinCheck(DataDirectory.Identity self, Function<Member, CompletableFuture<GreetReply>> sendHandshake) {
        this.self = self;
        this.sendHandshake = sendHandshake;
    }

    /**
     * Sends a handshake to the other members, and checks the responses that arrive in time.
     *
     * @throws IOException if the data directory does not belong to their cluster
     */
    void run(List<Member> others) throws IOException, InterruptedException {
        Map<Member, CompletableFuture<GreetReply>> pending = new LinkedHashMap<>();
        others.forEach(member -> pending.put(member, sendHandshake.apply(member)));
        awaitResponses(List.copyOf(pending.values()));
        for (Map.Entry<Member, CompletableFuture<GreetReply>> entry : pending.entrySet()) {
            Optional<GreetReply> response = responseIfReceived(entry.getValue());
            if (response.isPresent()) {
                requireMatchingIdentity(entry.getKey(), response.get());
            }
        }
    }

    private static void awaitResponses(List<CompletableFuture<GreetReply>> pending) throws InterruptedException {
        CompletableFuture<Void> allDone = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Boolean> firstResponse = new CompletableFuture<>();
        for (CompletableFuture<GreetReply> future : pending) {
            Futures.whenDone(future, (response, failure) -> {
                if (response != null) {
                    firstResponse.complete(true);
                }
            });
        }
        Futures.whenDone(allDone, (ignored, failure) -> firstResponse.complete(false));
        awaitQuietly(firstResponse, FIRST_RESPONSE_TIMEOUT);
        awaitQuietly(allDone, OTHER_RESPONSES_TIMEOUT);
    }

    private static void awaitQuietly(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Unreachable or slow members must not block startup.
        }
    }

    private static Optional<GreetReply> responseIfReceived(CompletableFuture<GreetReply> pending) {
        return pending.isDone() && !pending.isCompletedExceptionally() ? Optional.of(pending.join()) : Optional.empty();
    }

    /**
     * Checks a member's handshake response against this node's identity.
     *
     * @throws IOException if this data directory does not belong to the member's cluster
     */
    void requireMatchingIdentity(Member other, GreetReply response) throws IOException {
        boolean isConfirmed = response.getStage() == GreetReply.Stage.CONFIRMED;
        // An older version reports no cluster ID, and uses the handshake ID as its cluster ID.
        String cluster = response.getClusterId().isEmpty() ? self.handshakeId() : response.getClusterId();
        boolean isSameId = cluster.equals(self.clusterId());
        boolean knowsAnotherDirectory = response.getVerdict() == GreetReply.Verdict.OTHER_INCARNATION
                && !response.getIncarnation().isEmpty();
        if (knowsAnotherDirectory && (isSameId || isConfirmed)) {
            throw new IOException("'" + other.name() + "' at " + other.adminAddress() + " knows member '" + self.node()
                    + "' by a different data directory (" + response.getIncarnation() + ") than this one ("
                    + self.incarnation() + "), which " + formatRemedy(other));
        }
        boolean hasSameMembers = response.getInitialMembers().equals(self.initialMembers());
        if (isConfirmed && !isSameId && hasSameMembers) {
            throw new IOException("'" + other.name() + "' at " + other.adminAddress() + " belongs to cluster " + cluster
                    + ", and this data directory to cluster " + self.clusterId() + " with the same members: it "
                    + formatRemedy(other));
        }
    }

    private String formatRemedy(Member other) {
        return "was probably copied or restored from an earlier cluster. Put back the data directory that '"
                + self.node() + "' last used, or replace the member: "
                + RejoinInstructions.format(self.node(), other.adminAddress()) + ". If it is '" + other.name()
                + "' that has the wrong data directory, stop that node first";
    }
}
