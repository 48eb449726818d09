package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.grpc.CallFailure;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Joins this node to a running cluster, by sending a join request to a member every second until an operator adds the
 * node. Not thread-safe.
 */
public final class JoinLoop {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final long CHECK_MILLIS = 100;

    private final List<String> addresses;
    private final Member self;
    private final String version;
    private final NodeIdentity localIdentity;
    private final PeerClient client;
    private List<Member> discoveredMembers = List.of();
    private String lastStatus = "";

    /**
     * Creates the loop.
     *
     * @param addresses the admin addresses of some members, as {@code host:port}
     */
    public JoinLoop(
            List<String> addresses, Member self, String version, NodeIdentity localIdentity, PeerClient client) {
        this.addresses = List.copyOf(addresses);
        this.self = self;
        this.version = version;
        this.localIdentity = localIdentity;
        this.client = client;
    }

    /**
     * Asks to join, and repeats the request until the cluster ID is known and stored.
     *
     * @param progress receives a status message whenever the reason for waiting changes
     * @return the cluster's members, or an empty list if no response has listed them
     * @throws IOException if the cluster rejects this node in its current state; the message gives the reason and the
     *     remedy
     */
    public List<Member> awaitClusterId(Consumer<String> progress) throws IOException, InterruptedException {
        attemptJoin(false, progress);
        while (localIdentity.clusterId().isEmpty()) {
            Thread.sleep(REQUEST_INTERVAL.toMillis());
            attemptJoin(false, progress);
        }
        return discoveredMembers;
    }

    /**
     * Sends join requests until this node is a member, and then records its membership.
     *
     * @param isMember tests whether the Raft log received so far makes this node a member
     */
    public void awaitMembership(BooleanSupplier isMember, Consumer<String> progress)
            throws IOException, InterruptedException {
        long nextRequestNanos = System.nanoTime();
        while (!isMember.getAsBoolean()) {
            if (nextRequestNanos - System.nanoTime() <= 0) {
                attemptJoin(true, progress);
                nextRequestNanos = System.nanoTime() + REQUEST_INTERVAL.toNanos();
            }
            Thread.sleep(CHECK_MILLIS);
        }
        localIdentity.update(DataDirectory.Identity::asActiveMember);
    }

    /**
     * Checks that the join addresses lead to the cluster that this node already belongs to. Skips the check if no
     * member responds in time.
     *
     * @throws IOException if the addresses lead to another cluster
     */
    public void requireSameCluster() throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + CHECK_TIMEOUT.toNanos();
        while (sendToAnyMember(false, failure -> {}).isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            Thread.sleep(CHECK_MILLIS);
        }
    }

    private void attemptJoin(boolean ready, Consumer<String> progress) throws IOException, InterruptedException {
        List<String> failures = new ArrayList<>();
        Optional<JoinReply> reply = sendToAnyMember(ready, failures::add);
        String status = "is waiting for a cluster member to respond at " + String.join(" or ", failures);
        if (reply.isPresent() && reply.get().hasWaiting()) {
            JoinReply.Waiting waiting = reply.get().getWaiting();
            if (localIdentity.clusterId().isEmpty()) {
                localIdentity.update(identity -> identity.withClusterId(waiting.getClusterId()));
            }
            discoveredMembers =
                    waiting.getMembersList().stream().map(Member::fromProto).toList();
            status = "is waiting to be added: " + waiting.getNextStep();
        } else if (reply.isPresent()) {
            status = "is being added and is catching up";
        }
        if (!status.equals(lastStatus)) {
            lastStatus = status;
            progress.accept("this node " + status);
        }
    }

    /**
     * Sends a join request to each known address in order, and returns the first usable response. {@code failures}
     * receives each failed address with the reason.
     */
    private Optional<JoinReply> sendToAnyMember(boolean ready, Consumer<String> failures)
            throws IOException, InterruptedException {
        List<String> candidates = new ArrayList<>(addresses);
        discoveredMembers.stream()
                .map(Member::adminAddress)
                .filter(address -> !addresses.contains(address))
                .forEach(candidates::add);
        for (String address : candidates) {
            try {
                JoinReply reply = client.join(address, buildRequest(ready), REQUEST_TIMEOUT)
                        .get();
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
                failures.accept(address + " (" + CallFailure.describeWithHint(e) + ")");
            }
        }
        return Optional.empty();
    }

    private JoinRequest buildRequest(boolean ready) {
        DataDirectory.Identity identity = localIdentity.get();
        return JoinRequest.newBuilder()
                .setClusterId(identity.clusterId())
                .setNode(self.toProto())
                .setIncarnation(identity.incarnation())
                .setFormerly(identity.previousId().map(NodeId::toString).orElse(""))
                .setVersion(version)
                .setLogFormatMax(LogFormat.NEWEST)
                .setReady(ready)
                .build();
    }
}
