package dev.quorumgate.admin.service.base;

import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import java.time.Duration;

/** Asks all members for their reports and waits for the answers. */
public final class MemberPoll {
    public static final Duration TIME = Duration.ofMillis(1500);

    private MemberPoll() {}

    public static ClusterView ask(ClusterAdmin admin, CallDeadline deadline) {
        return ask(admin, 0, deadline.upTo(TIME));
    }

    /** The members answer when they have applied a log index, or shortly before the time is up. */
    public static ClusterView ask(ClusterAdmin admin, long appliedIndex, Duration time) {
        return ClusterView.gather(admin, appliedIndex, time).join();
    }
}
