package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RejoinInstructions;
import dev.quorumgate.common.grpc.CallFailure;
import dev.quorumgate.proto.peer.GreetReply;
import dev.quorumgate.storage.directory.BootstrapIds;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Bootstraps a node that has a new data directory. The node cannot tell whether it is new or has lost its disk; after
 * losing its votes and data, it must not vote again. It therefore sends a handshake to the other initial members, and
 * proceeds once all have responded and none has recorded a different data directory for it.
 *
 * <p>Both sides of a handshake first store each other's data directory ID. All members thus know the same IDs, and
 * derive the cluster ID from them. This excludes data directories from an earlier cluster with the same members. The
 * handshake also detects mismatched member lists.
 */
public final class InitialBootstrap {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final InitialMembers members;
    private final BootstrapHandshake handshake;
    private final PeerClient client;

    public InitialBootstrap(InitialMembers members, BootstrapHandshake handshake, PeerClient client) {
        this.members = members;
        this.handshake = handshake;
        this.client = client;
    }

    /**
     * Blocks until all other initial members have accepted this node, and then records its membership.
     *
     * @param progress receives a status message whenever the reason for waiting changes
     * @throws IOException if this node must not become a member; the message gives the reason and the remedy
     */
    public void await(Consumer<String> progress) throws IOException, InterruptedException {
        String reported = "";
        while (!handshake.identity().founded()) {
            Map<Member, String> silent = new LinkedHashMap<>();
            Map<String, GreetReply> responses = askAll(others(), silent::put);
            if (responses.size() == others().size()) {
                handshake.begin(clusterId(responses));
                return;
            }
            String waiting = silent.keySet().stream()
                            .map(Member::name)
                            .collect(Collectors.joining(", ", "bootstrap is waiting for ", " to respond"))
                    + silent.entrySet().stream()
                            .map(each -> each.getKey().adminAddress() + " (" + each.getValue() + ")")
                            .collect(Collectors.joining(" and ", " at ", ""));
            if (!waiting.equals(reported)) {
                progress.accept(waiting);
                reported = waiting;
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }

    /**
     * Repeats the handshake until every other initial member has responded. Called once this node is a member.
     *
     * @param isFounder tests whether the named member is still the node that bootstrapped the cluster
     * @param trouble receives problems of another member, which detects the same problem at its startup and exits
     */
    public void greetTheRest(Predicate<String> isFounder, Consumer<String> trouble) throws InterruptedException {
        Set<String> answered = new TreeSet<>();
        String reported = "";
        while (!answered.containsAll(
                founders(isFounder).stream().map(Member::name).toList())) {
            try {
                answered.addAll(
                        askAll(founders(isFounder), (member, reason) -> {}).keySet());
            } catch (IOException e) {
                if (!reported.equals(e.getMessage())) {
                    reported = String.valueOf(e.getMessage());
                    trouble.accept(reported);
                }
            }
            Thread.sleep(PAUSE.toMillis() * 10);
        }
    }

    /**
     * Asks the other initial members once, at a restart, whether they recognize this node's data directory. Unreachable
     * members do not block startup.
     *
     * @param isFounder tests whether the named member is still the node that bootstrapped the cluster
     * @throws IOException if this node must not start; the message gives the reason and the remedy
     */
    public void requireKnown(Predicate<String> isFounder) throws IOException, InterruptedException {
        returnCheck().run(founders(isFounder));
    }

    private RejoinCheck returnCheck() {
        return new RejoinCheck(
                handshake.identity(),
                member -> client.greet(member.adminAddress(), handshake.request(), RejoinCheck.FIRST_RESPONSE));
    }

    private String clusterId(Map<String, GreetReply> responses) {
        DataDirectory.Identity self = handshake.identity();
        if (self.origin() == DataDirectory.Identity.Origin.RESTORED) {
            return self.clusterId(); // the snapshot contains this ID, and 'backup restore' printed it
        }
        Optional<GreetReply> member = responses.values().stream()
                .filter(response -> response.getStage() == GreetReply.Stage.MEMBER
                        || response.getStage() == GreetReply.Stage.CONFIRMED)
                .findFirst();
        if (member.isPresent()) {
            return member.get().getClusterId(); // the cluster is already running
        }
        if (responses.values().stream()
                .anyMatch(response -> response.getStage() == GreetReply.Stage.STAGE_UNSPECIFIED)) {
            return self.greetingId(); // a member runs an older version, which supports only this ID
        }
        SortedMap<String, String> directories = new TreeMap<>(Map.of(self.node(), self.incarnation()));
        responses.forEach((name, response) -> directories.put(name, response.getIncarnation()));
        return BootstrapIds.ofDirectories(self.initialMembers(), directories);
    }

    /**
     * Sends a handshake to the given members in parallel, and returns their responses by member name.
     *
     * @param silent receives each unreachable member and the failure reason
     */
    private Map<String, GreetReply> askAll(List<Member> members, BiConsumer<Member, String> silent)
            throws IOException, InterruptedException {
        Map<Member, CompletableFuture<GreetReply>> asked = new LinkedHashMap<>();
        for (Member member : members) {
            asked.put(member, client.greet(member.adminAddress(), handshake.request(), ASK_TIMEOUT));
        }
        Map<String, GreetReply> responses = new TreeMap<>();
        for (Map.Entry<Member, CompletableFuture<GreetReply>> each : asked.entrySet()) {
            try {
                GreetReply response = each.getValue().get();
                if (handshake.identity().founded()) {
                    returnCheck().refuseIfContradicted(each.getKey(), response);
                }
                if (isOlderVersionInThisCluster(response)) {
                    continue; // retried until the member is upgraded
                }
                refuseIfUnwelcome(each.getKey(), response);
                handshake.remember(response);
                responses.put(each.getKey().name(), response);
            } catch (ExecutionException e) {
                silent.accept(each.getKey(), CallFailure.explain(e));
            }
        }
        return responses;
    }

    /**
     * Returns whether a downgraded member of this cluster rejected the handshake, because its version expects the
     * cluster ID in the request.
     */
    private boolean isOlderVersionInThisCluster(GreetReply response) {
        return handshake.identity().founded()
                && response.getStage() == GreetReply.Stage.STAGE_UNSPECIFIED
                && response.getVerdict() == GreetReply.Verdict.OTHER_MEMBERS
                && response.getInitialMembers().equals(members.canonical());
    }

    private void refuseIfUnwelcome(Member asked, GreetReply response) throws IOException {
        String self = handshake.identity().node();
        switch (response.getVerdict()) {
            case WELCOME -> {
                if (!response.getNodeId().equals(asked.name())) {
                    throw new IOException("member '" + asked.name() + "' is configured at " + asked.adminAddress()
                            + ", but '" + response.getNodeId() + "' responds there; correct --cluster.initial-members");
                }
            }
            case OTHER_MEMBERS -> throw new IOException(otherCluster(asked, response));
            case OTHER_NODE ->
                throw new IOException("the node at " + asked.adminAddress() + " is also named '" + self
                        + "'; each member needs its own --cluster.node-id and address");
            case OTHER_INCARNATION ->
                throw new IOException(
                        (response.getIncarnation().isEmpty()
                                        ? "'" + asked.name() + "' at " + asked.adminAddress()
                                                + " belongs to a cluster that was bootstrapped without this data directory"
                                        : "member '" + self + "' is known to '" + asked.name()
                                                + "' with a different data directory (" + response.getIncarnation()
                                                + ")")
                                + ". A member that lost its data must not vote again under its old name. Put the old data directory back, or replace the member: "
                                + RejoinInstructions.steps(self, asked.adminAddress())
                                + ". If that is the address of another cluster, correct --cluster.initial-members. If this cluster has never worked, empty the data directories of all members");
            case VERDICT_UNSPECIFIED, UNRECOGNIZED ->
                throw new IOException("'" + asked.name() + "' at " + asked.adminAddress()
                        + " sent a response that this node does not recognize; do all members run the same version?");
        }
    }

    private List<Member> founders(Predicate<String> isFounder) {
        return others().stream().filter(member -> isFounder.test(member.name())).toList();
    }

    /**
     * Builds the error message for a node that belongs to another cluster. Two clusters have different member lists,
     * unless one was restored from a backup of the other.
     */
    private String otherCluster(Member asked, GreetReply response) {
        String there = "'" + response.getNodeId() + "' at " + asked.adminAddress();
        if (response.getInitialMembers().equals(members.canonical())) {
            return there
                    + " belongs to another cluster with the same members: the data directory of one of the two nodes was created from a backup or by 'recover apply', and the other was not, or was created from a different file. Restore the same file for all members, or set --backup.restore-from on all of them";
        }
        return "member lists differ: this node has '" + members.canonical() + "', " + there + " has '"
                + response.getInitialMembers()
                + "'; start all members with the same --cluster.initial-members. If that node is in a running cluster that this one should join, add --cluster.join="
                + asked.adminAddress() + " to the flags of this node";
    }

    private List<Member> others() {
        return members.except(handshake.identity().node());
    }
}
