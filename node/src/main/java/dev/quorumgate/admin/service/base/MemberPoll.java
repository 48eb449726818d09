package dev.quorumgate.admin.service.base;

import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import java.time.Duration;

/** Requests a status report from every member, and blocks until all have responded or timed out. */
public final class MemberPoll {
    public static final Duration TIMEOUT = Duration.ofMillis(1500);

    private MemberPoll() {}

    public static ClusterView collectReports(ClusterAdmin admin, CallDeadline deadline) {
        return collectReports(admin, 0, deadline.remainingAtMost(TIMEOUT));
    }

    /**
     * Collects the members' status reports. Each member responds once it has applied the given log index, or shortly
     * before the timeout.
     */
    public static ClusterView collectReports(ClusterAdmin admin, long appliedIndex, Duration timeout) {
        return ClusterView.collect(admin, appliedIndex, timeout).join();
    }
}
