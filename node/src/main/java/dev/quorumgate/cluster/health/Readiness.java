package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Tracks whether this node is ready and healthy, based only on local state. The startup and shutdown code update the
 * state. Their calls may overlap, so completing startup never overrides a shutdown.
 */
public final class Readiness {
    private static final String DRAINED_REASON =
            "an operator has drained this node; to make it ready again, run: quorumgate undrain";

    private volatile Optional<String> notReadyReason = Optional.of("this node is starting");
    private final AtomicBoolean isDrained = new AtomicBoolean();
    private final StopPermission stopPermission = new StopPermission();
    private volatile boolean hasStarted;
    private volatile boolean isTakingOver;
    private volatile Optional<String> shutdownReason = Optional.empty();
    private volatile Optional<String> fatalError = Optional.empty();
    private volatile Supplier<Optional<String>> readinessCheck = Optional::empty;
    private volatile Supplier<Optional<String>> healthCheck = Optional::empty;

    public void markReady() {
        hasStarted = true;
        notReadyReason = Optional.empty();
    }

    /** Returns whether startup has completed, which includes catching up with the log. */
    public boolean hasStarted() {
        return hasStarted;
    }

    /** Marks the node as not ready, until {@link #markReady} is called. */
    public void markNotReady(String reason) {
        notReadyReason = Optional.of(reason);
    }

    /**
     * Sets an additional readiness check, which is evaluated on every query.
     *
     * @param check supplies the reason why the node is not ready, or empty if it is ready
     */
    public void setReadinessCheck(Supplier<Optional<String>> check) {
        readinessCheck = check;
    }

    /** Sets whether an operator has drained the node, which makes it not ready. Returns the previous value. */
    public boolean setDrained(boolean drained) {
        return isDrained.getAndSet(drained);
    }

    public boolean isDrained() {
        return isDrained.get();
    }

    public StopPermission stopPermission() {
        return stopPermission;
    }

    /**
     * Returns the state of this node's permission to stop, as reported to other members. A node that is already
     * shutting down counts as permitted.
     */
    public StopState stopState() {
        return shutdownReason.isPresent() || fatalError.isPresent() ? StopState.PERMITTED : stopPermission.state();
    }

    /**
     * Sets whether the node has yet to import its Pushgateway persistence file. Other new members wait for the import.
     */
    public void setTakingOver(boolean takingOver) {
        isTakingOver = takingOver;
    }

    public boolean isTakingOver() {
        return isTakingOver;
    }

    /** Marks the node as permanently not ready, because it is shutting down. */
    public void markStopping(String reason) {
        shutdownReason = Optional.of(reason);
    }

    /** Marks the node as permanently unhealthy, because the process is about to exit. */
    public void markUnhealthy(String reason) {
        fatalError = Optional.of(reason);
    }

    /**
     * Sets an additional health check, for problems that a restart may not fix. The check is evaluated on every query.
     */
    public void setHealthCheck(Supplier<Optional<String>> check) {
        healthCheck = check;
    }

    /** Returns why the node is not ready, or empty if it is ready. */
    public Optional<String> notReadyReason() {
        return fatalError
                .or(() -> shutdownReason)
                .or(readinessCheck)
                .or(() -> isDrained.get() ? Optional.of(DRAINED_REASON) : notReadyReason);
    }

    /**
     * Returns why the node is unhealthy, or empty if it is healthy. Loss of quorum does not count, because an
     * orchestrator would then kill the remaining nodes.
     */
    public Optional<String> unhealthyReason() {
        return fatalError.or(healthCheck);
    }

    /** Returns why this process must exit, or empty if the process is working, regardless of the cluster's state. */
    public Optional<String> fatalError() {
        return fatalError;
    }
}
