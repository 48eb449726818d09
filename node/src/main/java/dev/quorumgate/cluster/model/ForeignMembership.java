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
 * Detects that another cluster has this node as a member. That happens to the first node of a cluster that was created with one node: when
 * it loses its disk and is started with its first flags, it creates a new, empty cluster. Pushes to that one would be missing in the old
 * cluster, so they are refused. Thread-safe.
 *
 * <p>A wrong address in the configuration of another cluster must not stop a healthy node. So the other cluster must ask for this node by
 * name, this node must have created its cluster alone and still be the only member, and the refusal ends when the requests end.
 */
public final class ForeignMembership {
    private static final Logger logger = LoggerFactory.getLogger(ForeignMembership.class);

    /** The other members send a request each second. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Member self;
    private final BooleanSupplier isAlone;
    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable Request> latest = new AtomicReference<>();
    private final CountDownLatch first = new CountDownLatch(1);

    private record Request(String clusterId, long atNanos) {}

    /**
     * @param isAlone whether this node began alone and is the only member of its cluster
     */
    public ForeignMembership(Member self, BooleanSupplier isAlone, LongSupplier nanoTime) {
        this.self = self;
        this.isAlone = isAlone;
        this.nanoTime = nanoTime;
    }

    /** Records a request from a member of another cluster. */
    public void record(String clusterId, String peerId) {
        boolean isMeant = peerId.equals(self.name()) || peerId.startsWith(self.name() + "~");
        if (!isMeant || clusterId.isEmpty() || !isAlone.getAsBoolean()) {
            return;
        }
        boolean isNew = refusal().isEmpty();
        latest.set(new Request(clusterId, nanoTime.getAsLong()));
        first.countDown();
        if (isNew) {
            logger.error("this node is rejecting pushes: {}", describe(clusterId));
        }
    }

    /** Waits until another cluster has asked for this node, but at most {@code timeout}. */
    @SuppressWarnings("ResultOfMethodCallIgnored") // refusal() has the result, also later
    public void await(Duration timeout) throws InterruptedException {
        first.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Why this node must not store anything; empty if it may. */
    public Optional<String> refusal() {
        Request request = latest.get();
        if (request == null) {
            return Optional.empty();
        }
        if (nanoTime.getAsLong() - request.atNanos < SILENCE_NANOS && isAlone.getAsBoolean()) {
            return Optional.of(describe(request.clusterId));
        }
        if (latest.compareAndSet(request, null)) {
            logger.info(
                    "this node accepts pushes again: cluster {} no longer contacts it as a member", request.clusterId);
        }
        return Optional.empty();
    }

    private String describe(String clusterId) {
        return "cluster " + clusterId + " has this node, " + self.name()
                + ", as a member, but its data directory belongs to a new cluster of its own. Start it with its old data directory. If that is lost, "
                + RejoinInstructions.steps(self.name() + " " + self) + ". If cluster " + clusterId
                + " is no longer needed, stop its other members";
    }
}
