package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The voters of a cluster that are still running. A new cluster next to a running one would accept pushes that the other one
 * never receives.
 *
 * @param responses one answer for each voter
 * @param leader the leader that a majority has just confirmed; empty if there is none
 */
public record RunningVoters(List<Response> responses, String leader) {
    public RunningVoters {
        responses = List.copyOf(responses);
    }

    /** The reaction of a voter. */
    public enum Kind {
        /** The voter is a member of this cluster, and is running. */
        ANSWERS,
        /** Its port is open, but it cannot be asked. It may be the member. */
        LISTENS,
        SILENT
    }

    /**
     * The answer of one voter.
     *
     * @param detail why there is no answer; empty if there is one
     */
    public record Response(Member voter, Kind kind, String detail) {
        /** Returns a text for people. */
        public String text() {
            return switch (kind) {
                case ANSWERS -> "answers";
                case LISTENS -> "is listening, but cannot be queried: " + detail;
                case SILENT -> "does not respond: " + detail;
            };
        }
    }

    /** Returns the voters that are running. */
    public List<Member> answering() {
        return responses.stream()
                .filter(response -> response.kind() == Kind.ANSWERS)
                .map(Response::voter)
                .toList();
    }

    /** Returns why no new cluster is needed, and what to do instead; empty if a new cluster is needed. */
    public Optional<String> objection(RecoveryPlan plan) {
        if (!plan.best().faults().isEmpty() && leader.isEmpty() && !reasons().isEmpty()) {
            return Optional.of("not all nodes are stopped: " + reasons()
                    + ". Stop them, and keep their service manager from starting them again");
        }
        if (!leader.isEmpty() || plan.isMajority(ids(answering()))) {
            return Optional.of("the cluster is running: " + reasons()
                    + (leader.isEmpty() ? "" : "; a majority follows " + leader)
                    + ". Start the node that owns this directory again, or replace it: quorumgate member replace");
        }
        Set<NodeId> listening = ids(responses.stream()
                .filter(response -> response.kind() != Kind.SILENT)
                .map(Response::voter)
                .toList());
        if (plan.isMajority(listening)) {
            return Optional.of("the cluster may be running: " + reasons()
                    + ". If the nodes use TLS, pass --tls-ca-file, --tls-cert-file and --tls-key-file");
        }
        Set<NodeId> together = new HashSet<>(listening);
        together.addAll(plan.startable());
        return !listening.isEmpty() && plan.isMajority(together)
                ? Optional.of("the nodes that own these directories can restore quorum: " + reasons()
                        + ". Start these nodes; then nothing is lost")
                : Optional.empty();
    }

    private String reasons() {
        return responses.stream()
                .filter(response -> response.kind() != Kind.SILENT)
                .map(response -> response.voter().name() + " " + response.text())
                .collect(Collectors.joining("; "));
    }

    private static Set<NodeId> ids(List<Member> voters) {
        return voters.stream().map(Member::id).collect(Collectors.toSet());
    }
}
