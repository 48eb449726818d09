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
    static final Duration FIRST_RESPONSE = Duration.ofSeconds(3);

    private static final Duration FURTHER_RESPONSES = Duration.ofMillis(300);

    private final DataDirectory.Identity self;
    private final Function<Member, CompletableFuture<GreetReply>> greeting;

    RejoinCheck(DataDirectory.Identity self, Function<Member, CompletableFuture<GreetReply>> greeting) {
        this.self = self;
        this.greeting = greeting;
    }

    /**
     * Sends a handshake to the other members, and checks the responses that arrive in time.
     *
     * @throws IOException if the data directory does not belong to their cluster
     */
    void run(List<Member> others) throws IOException, InterruptedException {
        Map<Member, CompletableFuture<GreetReply>> asked = new LinkedHashMap<>();
        others.forEach(member -> asked.put(member, greeting.apply(member)));
        awaitAnswers(List.copyOf(asked.values()));
        for (Map.Entry<Member, CompletableFuture<GreetReply>> each : asked.entrySet()) {
            Optional<GreetReply> response = answerOf(each.getValue());
            if (response.isPresent()) {
                refuseIfContradicted(each.getKey(), response.get());
            }
        }
    }

    private static void awaitAnswers(List<CompletableFuture<GreetReply>> asked) throws InterruptedException {
        CompletableFuture<Void> all = CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        for (CompletableFuture<GreetReply> each : asked) {
            Futures.whenDone(each, (response, failure) -> {
                if (response != null) {
                    first.complete(true);
                }
            });
        }
        Futures.whenDone(all, (done, failure) -> first.complete(false));
        await(first, FIRST_RESPONSE);
        await(all, FURTHER_RESPONSES);
    }

    private static void await(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Unreachable or slow members must not block startup.
        }
    }

    private static Optional<GreetReply> answerOf(CompletableFuture<GreetReply> asked) {
        return asked.isDone() && !asked.isCompletedExceptionally() ? Optional.of(asked.join()) : Optional.empty();
    }

    /**
     * Checks a member's handshake response against this node's identity.
     *
     * @throws IOException if this data directory does not belong to the member's cluster
     */
    void refuseIfContradicted(Member other, GreetReply response) throws IOException {
        boolean isConfirmed = response.getStage() == GreetReply.Stage.CONFIRMED;
        // An older version reports no cluster ID, and uses the handshake ID as its cluster ID.
        String cluster = response.getClusterId().isEmpty() ? self.greetingId() : response.getClusterId();
        boolean isSameId = cluster.equals(self.clusterId());
        boolean knowsAnotherDirectory = response.getVerdict() == GreetReply.Verdict.OTHER_INCARNATION
                && !response.getIncarnation().isEmpty();
        if (knowsAnotherDirectory && (isSameId || isConfirmed)) {
            throw new IOException("'" + other.name() + "' at " + other.adminAddress() + " knows member '" + self.node()
                    + "' by a different data directory (" + response.getIncarnation() + ") than this one ("
                    + self.incarnation() + "), which " + remedy(other));
        }
        boolean isOfTheSameMembers = response.getInitialMembers().equals(self.initialMembers());
        if (isConfirmed && !isSameId && isOfTheSameMembers) {
            throw new IOException("'" + other.name() + "' at " + other.adminAddress() + " belongs to cluster " + cluster
                    + ", and this data directory to cluster " + self.clusterId() + " with the same members: it "
                    + remedy(other));
        }
    }

    private String remedy(Member other) {
        return "was probably copied or restored from an earlier cluster. Put back the data directory that '"
                + self.node() + "' last used, or replace the member: "
                + RejoinInstructions.steps(self.node(), other.adminAddress()) + ". If it is '" + other.name()
                + "' that has the wrong data directory, stop that node first";
    }
}
