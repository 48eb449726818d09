package dev.quorumgate.cluster.model;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that another cluster considers this node a member. This happens when the first node of a cluster that began
 * as a single node loses its disk: restarted with its original flags, it bootstraps a new, empty cluster. Pushes to the
 * node would be missing from the old cluster, so they are rejected. Thread-safe.
 *
 * <p>A wrong address in another cluster's configuration must not disable a healthy node. Pushes are therefore rejected
 * only while the other cluster keeps addressing this node by name, and only if this node bootstrapped alone and is
 * still the only member.
 */
public final class ForeignMembership {
    private static final Logger logger = LoggerFactory.getLogger(ForeignMembership.class);

    /**
     * How long pushes are rejected after the last request from the other cluster, whose members poll once per second.
     */
    private static final long REQUEST_TTL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Member self;
    private final BooleanSupplier isAlone;
    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable Request> latestRequest = new AtomicReference<>();
    private final CountDownLatch firstRequest = new CountDownLatch(1);

    private record Request(String clusterId, long atNanos) {}

    /**
     * Creates the detector.
     *
     * @param isAlone tests whether this node bootstrapped alone and is still the only member of its cluster
     */
    public ForeignMembership(Member self, BooleanSupplier isAlone, LongSupplier nanoTime) {
        this.self = self;
        this.isAlone = isAlone;
        this.nanoTime = nanoTime;
    }

    /** Records a request from a member of another cluster. */
    public void recordRequest(String clusterId, String peerId) {
        boolean isForThisNode = peerId.equals(self.name()) || peerId.startsWith(self.name() + "~");
        if (!isForThisNode || clusterId.isEmpty() || !isAlone.getAsBoolean()) {
            return;
        }
        boolean isNew = rejectionReason().isEmpty();
        latestRequest.set(new Request(clusterId, nanoTime.getAsLong()));
        firstRequest.countDown();
        if (isNew) {
            logger.error("this node is rejecting pushes: {}", formatRejectionReason(clusterId));
        }
    }

    /** Blocks until another cluster has addressed this node as its member, or until the timeout elapses. */
    @SuppressWarnings("ResultOfMethodCallIgnored") // callers get the result from rejectionReason()
    public void awaitFirstRequest(Duration timeout) throws InterruptedException {
        firstRequest.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns why this node must reject writes, or empty if no other cluster currently treats it as a member. */
    public Optional<String> rejectionReason() {
        Request request = latestRequest.get();
        if (request == null) {
            return Optional.empty();
        }
        if (nanoTime.getAsLong() - request.atNanos < REQUEST_TTL_NANOS && isAlone.getAsBoolean()) {
            return Optional.of(formatRejectionReason(request.clusterId));
        }
        if (latestRequest.compareAndSet(request, null)) {
            logger.info(
                    "this node accepts pushes again: cluster {} no longer contacts it as a member", request.clusterId);
        }
        return Optional.empty();
    }

    private String formatRejectionReason(String clusterId) {
        return "cluster " + clusterId + " has this node, " + self.name()
                + ", as a member, but its data directory belongs to a new cluster of its own. Start it with its old data directory. If that is lost, "
                + RejoinInstructions.format(self.name() + " " + self) + ". If cluster " + clusterId
                + " is no longer needed, stop its other members";
    }
}
