package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.grpc.CallFailure;
import dev.quorumgate.proto.peer.GreetReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Determines, before the {@link InitialBootstrap}, whether the initial members already form a cluster. One member's
 * response can prove that a cluster exists, but ruling it out requires responses from all members.
 */
public final class ClusterDiscovery {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_DELAY = Duration.ofMillis(300);

    private final List<Member> others;
    private final Function<Member, CompletableFuture<GreetReply>> sendHandshake;

    public ClusterDiscovery(InitialMembers members, BootstrapHandshake handshake, PeerClient client) {
        this.others = members.membersExcept(handshake.identity().node());
        this.sendHandshake =
                member -> client.sendHandshake(member.adminAddress(), handshake.buildRequest(), REQUEST_TIMEOUT);
    }

    /**
     * Polls the other initial members, and returns whether a cluster was bootstrapped without this node's data
     * directory.
     *
     * @param requireAcceptance true to keep waiting while a new member rejects the handshake, because it may be about
     *     to join or to restore a backup
     * @param progress receives a status message whenever the reason for waiting changes
     */
    public boolean detectExistingCluster(boolean requireAcceptance, Consumer<String> progress)
            throws InterruptedException {
        String lastStatus = "";
        while (true) {
            List<CompletableFuture<GreetReply>> responses =
                    others.stream().map(sendHandshake).toList();
            List<String> pendingMembers = new ArrayList<>();
            for (int i = 0; i < others.size(); i++) {
                String memberLabel =
                        others.get(i).name() + " at " + others.get(i).adminAddress();
                try {
                    GreetReply response = responses.get(i).get();
                    boolean isAccepted = response.getVerdict() == GreetReply.Verdict.WELCOME;
                    if (!isAccepted && response.getStage() != GreetReply.Stage.BEGINNING) {
                        return true;
                    }
                    if (!isAccepted && requireAcceptance) {
                        pendingMembers.add(memberLabel + " (" + describeRejection(response) + ")");
                    }
                } catch (ExecutionException e) {
                    pendingMembers.add(memberLabel + " (" + CallFailure.describeWithHint(e) + ")");
                }
            }
            if (pendingMembers.isEmpty()) {
                return false;
            }
            String status = "bootstrap is waiting for " + String.join(" and ", pendingMembers);
            if (!status.equals(lastStatus)) {
                progress.accept(status);
                lastStatus = status;
            }
            Thread.sleep(RETRY_DELAY.toMillis());
        }
    }

    private static String describeRejection(GreetReply response) {
        return switch (response.getVerdict()) {
            case OTHER_INCARNATION ->
                "it has recorded a different data directory for this node; if this cluster has never worked, empty all data directories";
            case OTHER_NODE -> "it has the same name as this node";
            default ->
                response.getInitialMembers().isEmpty()
                        ? "it is waiting to join a cluster"
                        : "it has a different --backup.restore-from, or a different member list: "
                                + response.getInitialMembers()
                                + "; a node that has restored a wrong file needs an empty data directory";
        };
    }
}
