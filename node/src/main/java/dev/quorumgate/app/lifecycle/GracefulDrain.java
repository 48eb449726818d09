package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.raft.RaftNode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a cluster member's shutdown, so that it keeps serving while load balancers notice that it is not ready.
 * Leadership moves during the delay. Clients need not retry, because this node still responds to the pushes that are
 * waiting for the new leader.
 */
public final class GracefulDrain {
    private static final Logger logger = LoggerFactory.getLogger(GracefulDrain.class);

    private final RaftNode node;
    private final Duration delay;
    private final Runnable yieldLeadership;

    /**
     * Creates the drain step of a shutdown.
     *
     * @param delay how long the node keeps serving
     * @param yieldLeadership moves leadership to another member, and keeps it away from this node
     */
    public GracefulDrain(RaftNode node, Duration delay, Runnable yieldLeadership) {
        this.node = node;
        this.delay = delay;
        this.yieldLeadership = yieldLeadership;
    }

    /**
     * Blocks for the shutdown delay, and gives up leadership halfway through. Returns immediately if the cluster has
     * only one voter.
     */
    public void run() {
        boolean hasSingleVoter = node.configuration().voters().size() <= 1;
        if (hasSingleVoter || delay.isZero()) {
            return;
        }
        logger.atInfo().addKeyValue("delay", delay).log("stopping: marked not ready, still serving");
        long endNanos = System.nanoTime() + delay.toNanos();
        try {
            TimeUnit.NANOSECONDS.sleep(delay.toNanos() / 2);
            yieldLeadership.run();
            TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
