package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of probing which of a cluster's voters are still running. Recovering a running cluster would cause a split
 * brain: the new cluster would accept pushes that the old cluster never receives.
 *
 * <p>An open admin port counts as a running voter even without a response, as when TLS certificates are missing.
 *
 * @param responses one probe result per voter
 * @param leader the leader that a quorum has just confirmed, or empty if there is none
 */
public record RunningVoters(List<Response> responses, String leader) {
    public RunningVoters {
        responses = List.copyOf(responses);
    }

    /** How a voter reacted to the probe of its admin port. */
    public enum Kind {
        /** The voter is a member of this cluster, and is running. */
        ANSWERS,
        /** The voter's port is open, but cannot be queried. The listening process may be the voter. */
        LISTENS,
        SILENT
    }

    /**
     * The result of probing one voter.
     *
     * @param detail the reason why the voter did not respond, or empty if it responded
     */
    public record Response(Member voter, Kind kind, String detail) {
        /** Returns a human-readable description of the probe result, to follow the voter's name. */
        public String describe() {
            return switch (kind) {
                case ANSWERS -> "answers";
                case LISTENS -> "is listening, but cannot be queried: " + detail;
                case SILENT -> "does not respond: " + detail;
            };
        }
    }

    public List<Member> respondingVoters() {
        return responses.stream()
                .filter(response -> response.kind() == Kind.ANSWERS)
                .map(Response::voter)
                .toList();
    }

    /** Returns the reason not to recover and what to do instead, or empty if a new cluster is needed. */
    public Optional<String> findReasonNotToRecover(RecoveryPlan plan) {
        if (!plan.bestDirectory().faults().isEmpty()
                && leader.isEmpty()
                && !describeReachableVoters().isEmpty()) {
            return Optional.of("not all nodes are stopped: " + describeReachableVoters()
                    + ". Stop them, and keep their service manager from starting them again");
        }
        if (!leader.isEmpty() || plan.isQuorum(toNodeIds(respondingVoters()))) {
            return Optional.of("the cluster is running: " + describeReachableVoters()
                    + (leader.isEmpty() ? "" : "; a majority follows " + leader)
                    + ". Start the node that owns this directory again, or replace it: quorumgate member replace");
        }
        Set<NodeId> listening = toNodeIds(responses.stream()
                .filter(response -> response.kind() != Kind.SILENT)
                .map(Response::voter)
                .toList());
        if (plan.isQuorum(listening)) {
            return Optional.of("the cluster may be running: " + describeReachableVoters()
                    + ". If the nodes use TLS, pass --tls-ca-file, --tls-cert-file and --tls-key-file");
        }
        Set<NodeId> available = new HashSet<>(listening);
        available.addAll(plan.startableVoters());
        return !listening.isEmpty() && plan.isQuorum(available)
                ? Optional.of("the nodes that own these directories can restore quorum: " + describeReachableVoters()
                        + ". Start these nodes; then nothing is lost")
                : Optional.empty();
    }

    private String describeReachableVoters() {
        return responses.stream()
                .filter(response -> response.kind() != Kind.SILENT)
                .map(response -> response.voter().name() + " " + response.describe())
                .collect(Collectors.joining("; "));
    }

    private static Set<NodeId> toNodeIds(List<Member> voters) {
        return voters.stream().map(Member::id).collect(Collectors.toSet());
    }
}
