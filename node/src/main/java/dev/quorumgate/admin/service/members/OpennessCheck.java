package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Rejects a joining node that would serve clients whom the members reject. A member serves all groups, so the cluster is
 * as open as its most open member. Runs on the leader.
 */
public final class OpennessCheck {
    /** Covers the moments in which a new leader applies its rules, or a new node's address resolves. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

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

    /**
     * Checks a node that is waiting to be added.
     *
     * @param isForced true to accept weaker authentication, which an operator may intend
     */
    void requireNoMoreOpen(Member node, boolean isForced, CallDeadline deadline)
            throws UnsafeOperationException, MemberUnreachableException, InterruptedException {
        long endNanos = System.nanoTime()
                + deadline.remainingAtMost(PATIENCE.multipliedBy(2)).toNanos() / 2;
        requireServingMember(node, endNanos, deadline);
        AuthenticationConfig own = authentication.fetch(admin.self(), deadline);
        if (isForced || !own.identifiesClients()) {
            return;
        }
        Optional<String> missing = fetchPatiently(node, endNanos, deadline).findMissingCheck(own);
        if (missing.isPresent()) {
            throw new UnsafeOperationException(
                    node.name() + " would serve all groups without " + missing.get() + ", unlike "
                            + admin.self().name(),
                    Optional.empty(),
                    "restart " + node.name() + " with the members' --web.config.file",
                    true);
        }
    }

    /** A joining node relies on the stored rules and groups, which are incomplete until some voter has started. */
    private void requireServingMember(Member node, long endNanos, CallDeadline deadline)
            throws UnsafeOperationException, InterruptedException {
        while (true) {
            ClusterView view = MemberPoll.collectReports(admin, deadline);
            List<NodeReport> voters = view.configuration().voters().stream()
                    .flatMap(voter -> view.reportOf(voter.id()).stream())
                    .toList();
            if (voters.isEmpty()
                    || !voters.stream().allMatch(voter -> voter.message().getStarting())) {
                return;
            }
            if (endNanos - System.nanoTime() <= 0) {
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

    private AuthenticationConfig fetchPatiently(Member node, long endNanos, CallDeadline deadline)
            throws MemberUnreachableException, InterruptedException {
        while (true) {
            try {
                return authentication.fetch(node, deadline);
            } catch (MemberUnreachableException e) {
                if (endNanos - System.nanoTime() <= 0) {
                    throw e;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
