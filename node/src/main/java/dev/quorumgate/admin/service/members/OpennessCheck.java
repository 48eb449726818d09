package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.common.grpc.CallFailure;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Rejects a joining node that would serve clients whom the members reject. A member serves all groups, so the cluster
 * is as open as its most open member. Runs on the leader.
 */
public final class OpennessCheck {
    /** Covers the moment in which a new leader applies its rules. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(4);

    /** Covers a new node's DNS record, which can appear late. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

    private static final long POLL_MILLIS = 200;

    /** Fetches how a node identifies its HTTP clients. */
    public interface AuthenticationSource {
        AuthenticationConfig fetch(Member node, CallDeadline deadline) throws MemberUnreachableException;
    }

    private final ClusterAdmin admin;
    private final AuthenticationSource authentication;

    OpennessCheck(ClusterAdmin admin, AuthenticationSource authentication) {
        this.admin = admin;
        this.authentication = authentication;
    }

    /** Checks a node that is waiting to be added. {@code --force} does not apply, because it is about the quorum. */
    void requireNoMoreOpen(Member node, CallDeadline deadline)
            throws UnsafeOperationException, MemberUnreachableException, InterruptedException {
        requireServingMember(node, deadline);
        AuthenticationConfig own = authentication.fetch(admin.self(), deadline);
        if (!own.identifiesClients()) {
            return;
        }
        Optional<String> missing = fetchWithRetries(node, deadline).findMissingCheck(own);
        if (missing.isPresent()) {
            throw new UnsafeOperationException(
                    node.name() + " would serve all groups without " + missing.get() + ", unlike "
                            + admin.self().name(),
                    Optional.empty(),
                    "restart " + node.name() + " with the members' --web.config.file",
                    false);
        }
    }

    /** Makes the check for a dry run, which does not wait for the node. */
    void previewIfWaiting(Optional<JoiningNode> node, CallDeadline deadline)
            throws UnsafeOperationException, MemberUnreachableException, InterruptedException {
        if (node.isPresent()) {
            requireNoMoreOpen(node.get().node(), deadline);
        }
    }

    /** A joining node relies on the stored rules and groups, which are incomplete until some voter has started. */
    private void requireServingMember(Member node, CallDeadline deadline)
            throws UnsafeOperationException, InterruptedException {
        CallDeadline limit = CallDeadline.after(deadline.remainingAtMost(STARTUP_TIMEOUT));
        while (true) {
            ClusterView view = MemberPoll.collectReports(admin, deadline);
            List<NodeReport> voters = view.configuration().voters().stream()
                    .flatMap(voter -> view.reportOf(voter.id()).stream())
                    .toList();
            if (voters.isEmpty()
                    || !voters.stream().allMatch(voter -> voter.message().getStarting())) {
                return;
            }
            if (limit.isExpired()) {
                throw new UnsafeOperationException(
                        node.name() + " would serve clients before the members do: "
                                + voters.get(0).message().getUnreadyBecause(),
                        Optional.empty(),
                        "correct that first, and wait with: quorumgate health --wait 60s",
                        false);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private AuthenticationConfig fetchWithRetries(Member node, CallDeadline deadline)
            throws MemberUnreachableException, InterruptedException {
        CallDeadline limit = CallDeadline.after(deadline.remainingAtMost(CONNECT_TIMEOUT));
        while (true) {
            try {
                return authentication.fetch(node, limit);
            } catch (MemberUnreachableException | StatusRuntimeException e) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                if (limit.isExpired()) {
                    throw new MemberUnreachableException(
                            node.name(),
                            node.adminAddress(),
                            "the leader cannot reach " + node.name() + " at " + node.adminAddress()
                                    + " to check its authentication: " + CallFailure.describe(e)
                                    + "; nothing was changed");
                }
            }
        }
    }
}
