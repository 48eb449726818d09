package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.raft.RaftNode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last seconds of a node in a cluster. It reports that it is not ready, and keeps serving until load balancers have
 * switched to the others. Leadership moves during that time, so no client has to repeat a push: this node still answers the
 * pushes that wait for the new leader.
 */
public final class GracefulDrain {
    private static final Logger logger = LoggerFactory.getLogger(GracefulDrain.class);

    private final RaftNode node;
    private final Duration delay;
    private final Runnable keepLeadershipAway;

    /**
     * @param delay how long it keeps serving
     * @param keepLeadershipAway makes others lead from now on
     */
    public GracefulDrain(RaftNode node, Duration delay, Runnable keepLeadershipAway) {
        this.node = node;
        this.delay = delay;
        this.keepLeadershipAway = keepLeadershipAway;
    }

    /** Returns when clients should have switched; immediately if there is no other node. */
    public void take() {
        boolean isAlone = node.configuration().voters().size() <= 1;
        if (isAlone || delay.isZero()) {
            return;
        }
        logger.atInfo().addKeyValue("delay", delay).log("stopping: marked not ready, still serving");
        long end = System.nanoTime() + delay.toNanos();
        try {
            TimeUnit.NANOSECONDS.sleep(delay.toNanos() / 2);
            keepLeadershipAway.run();
            TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
