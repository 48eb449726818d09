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
 * The start of a node with a new data directory. Such a node may be new. Or it has lost its disk, and with it its votes and its
 * data; then it must not vote again. It cannot distinguish these cases by itself. So it asks the other first members, and
 * continues when all have answered and none knows it by another data directory.
 *
 * <p>Two members that greet each other first store the id of the other one's data directory. So all members know the same data
 * directories, from which they derive the id of their cluster. A data directory from an earlier cluster of the same members can
 * then not take part. The greetings also reveal differing member lists.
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
     * Waits until this node may take part, and records that it does.
     *
     * @param progress called with what it waits for, each time that changes
     * @throws IOException if it must not take part; the message says why and what to do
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
     * Greets the members that have not answered yet, until all have; for a node that takes part.
     *
     * @param isFounder whether the member with this name is still the one that the cluster began with
     * @param trouble called with problems of another member, which detects the same at its start and stops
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
     * For a member that has taken part before: asks the others once whether they know it by this data directory. Absent members
     * do not delay it.
     *
     * @param isFounder as in {@link #greetTheRest}
     * @throws IOException if it must not start; the message says why and what to do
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
            return self.clusterId(); // it is in the snapshot, and 'backup restore' printed it
        }
        Optional<GreetReply> member = responses.values().stream()
                .filter(response -> response.getStage() == GreetReply.Stage.MEMBER
                        || response.getStage() == GreetReply.Stage.CONFIRMED)
                .findFirst();
        if (member.isPresent()) {
            return member.get().getClusterId(); // the cluster is running already
        }
        if (responses.values().stream()
                .anyMatch(response -> response.getStage() == GreetReply.Stage.STAGE_UNSPECIFIED)) {
            return self.greetingId(); // one of the members has an older version, which knows no other id
        }
        SortedMap<String, String> directories = new TreeMap<>(Map.of(self.node(), self.incarnation()));
        responses.forEach((name, response) -> directories.put(name, response.getIncarnation()));
        return BootstrapIds.ofDirectories(self.initialMembers(), directories);
    }

    /** @param silent receives each member that does not answer, with the reason */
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
                    continue; // it is asked again, and answers after its upgrade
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

    /** After a downgrade, a node expects the id of the cluster in a greeting. */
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

    /** The lists distinguish clusters, unless one was restored from a backup of the other. */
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
