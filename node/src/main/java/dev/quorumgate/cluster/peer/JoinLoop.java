package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.grpc.CallFailure;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Joins this node to a running cluster, by sending a join request to a member every second until an operator adds the
 * node. Not thread-safe.
 */
public final class JoinLoop {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(1);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final long CHECK_MILLIS = 100;

    private final List<String> addresses;
    private final Member self;
    private final Software software;
    private final NodeIdentity own;
    private final PeerClient client;
    private final Set<String> learned = new LinkedHashSet<>();
    private String reported = "";

    /** This node's software version, and the highest log and store formats that it can read. */
    public record Software(String version, int logFormatMax, int storeFormatMax) {}

    /**
     * Creates the loop.
     *
     * @param addresses the admin addresses of some members, as {@code host:port}
     */
    public JoinLoop(List<String> addresses, Member self, Software software, NodeIdentity own, PeerClient client) {
        this.addresses = List.copyOf(addresses);
        this.self = self;
        this.software = software;
        this.own = own;
        this.client = client;
    }

    /**
     * Blocks until a member responds with the cluster ID, and stores the ID.
     *
     * @param progress receives a status message whenever the reason for waiting changes
     * @throws IOException if the cluster rejects this node in its current state; the message gives the reason and the
     *     remedy
     */
    public void awaitCluster(Consumer<String> progress) throws IOException, InterruptedException {
        while (own.clusterId().isEmpty()) {
            ask(false, progress);
            if (own.clusterId().isEmpty()) {
                Thread.sleep(BETWEEN_QUESTIONS.toMillis());
            }
        }
    }

    /**
     * Sends join requests until this node is a member, and then records its membership.
     *
     * @param isMember tests whether the Raft log received so far makes this node a member
     */
    public void awaitAdmission(BooleanSupplier isMember, Consumer<String> progress)
            throws IOException, InterruptedException {
        long nextQuestion = System.nanoTime();
        while (!isMember.getAsBoolean()) {
            if (nextQuestion - System.nanoTime() <= 0) {
                ask(true, progress);
                nextQuestion = System.nanoTime() + BETWEEN_QUESTIONS.toNanos();
            }
            Thread.sleep(CHECK_MILLIS);
        }
        own.become(DataDirectory.Identity::founding);
    }

    /**
     * Checks that the join addresses lead to the cluster that this node already belongs to. Skips the check if no
     * member responds in time.
     *
     * @throws IOException if the addresses lead to another cluster
     */
    public void refuseIfForeign() throws IOException, InterruptedException {
        long end = System.nanoTime() + CHECK_TIMEOUT.toNanos();
        while (askAll(false, failure -> {}).isEmpty() && end - System.nanoTime() > 0) {
            Thread.sleep(CHECK_MILLIS);
        }
    }

    private void ask(boolean ready, Consumer<String> progress) throws IOException, InterruptedException {
        List<String> failures = new ArrayList<>();
        Optional<JoinReply> reply = askAll(ready, failures::add);
        String state = "is waiting for a cluster member to respond at " + String.join(" or ", failures);
        if (reply.isPresent() && reply.get().hasWaiting()) {
            JoinReply.Waiting waiting = reply.get().getWaiting();
            if (own.clusterId().isEmpty()) {
                own.become(identity -> identity.in(waiting.getClusterId()));
            }
            learned.clear();
            waiting.getMembersList().forEach(member -> learned.add(member.getAdminAddress()));
            state = "is waiting to be added: " + waiting.getNextStep();
        } else if (reply.isPresent()) {
            state = "is being added and is catching up";
        }
        if (!state.equals(reported)) {
            reported = state;
            progress.accept("this node " + state);
        }
    }

    /**
     * Sends a join request to each known address in order, and returns the first usable response. {@code failures}
     * receives each failed address with the reason.
     */
    private Optional<JoinReply> askAll(boolean ready, Consumer<String> failures)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(addresses);
        learned.stream().filter(address -> !addresses.contains(address)).forEach(all::add);
        for (String address : all) {
            try {
                JoinReply reply =
                        client.join(address, request(ready), ASK_TIMEOUT).get();
                if (reply.hasRefused()) {
                    throw new IOException(
                            "this node cannot join the cluster at " + address + ": " + reply.getRefused());
                }
                if (reply.hasWaiting() || reply.hasMemberSince()) {
                    return Optional.of(reply);
                }
                failures.accept(address + " (it has no known leader)");
            } catch (ExecutionException e) {
                // This member is unreachable or has no leader, so try the next address.
                failures.accept(address + " (" + CallFailure.explain(e) + ")");
            }
        }
        return Optional.empty();
    }

    private JoinRequest request(boolean ready) {
        DataDirectory.Identity identity = own.get();
        return JoinRequest.newBuilder()
                .setClusterId(identity.clusterId())
                .setNode(self.toMessage())
                .setIncarnation(identity.incarnation())
                .setFormerly(identity.previousId().map(NodeId::toString).orElse(""))
                .setVersion(software.version())
                .setLogFormatMax(software.logFormatMax())
                .setStoreFormatMax(software.storeFormatMax())
                .setReady(ready)
                .build();
    }
}
