package dev.quorumgate.gateway.telemetry;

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
    private static final String DRAINED =
            "an operator has drained this node; to make it ready again, run: quorumgate undrain";

    private volatile Optional<String> unreadyBecause = Optional.of("this node is starting");
    private final AtomicBoolean isDrained = new AtomicBoolean();
    private final StopPermission stopPermission = new StopPermission();
    private volatile boolean isTakingOver;
    private volatile Optional<String> stoppingBecause = Optional.empty();
    private volatile Optional<String> brokenBecause = Optional.empty();
    private volatile Supplier<Optional<String>> objection = Optional::empty;
    private volatile Supplier<Optional<String>> clusterProblem = Optional::empty;

    public void ready() {
        unreadyBecause = Optional.empty();
    }

    /** Marks the node as not ready, until {@link #ready} is called. */
    public void unready(String reason) {
        unreadyBecause = Optional.of(reason);
    }

    /**
     * Sets an additional readiness check, which is evaluated on every query.
     *
     * @param reason supplies the reason why the node is not ready, or empty if it is ready
     */
    public void askAlso(Supplier<Optional<String>> reason) {
        objection = reason;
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
        return stoppingBecause.isPresent() || brokenBecause.isPresent() ? StopState.PERMITTED : stopPermission.state();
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
    public void stopping(String reason) {
        stoppingBecause = Optional.of(reason);
    }

    /** Marks the node as permanently unhealthy, because the process is about to exit. */
    public void unhealthy(String reason) {
        brokenBecause = Optional.of(reason);
    }

    /**
     * Sets an additional health check, for problems that a restart may not fix. The check is evaluated on every query.
     */
    public void askAboutHealth(Supplier<Optional<String>> reason) {
        clusterProblem = reason;
    }

    /** Returns why the node is not ready, or empty if it is ready. */
    public Optional<String> unreadyBecause() {
        return brokenBecause
                .or(() -> stoppingBecause)
                .or(objection)
                .or(() -> isDrained.get() ? Optional.of(DRAINED) : unreadyBecause);
    }

    /**
     * Returns why the node is unhealthy, or empty if it is healthy. Loss of quorum does not count, because an
     * orchestrator would then kill the remaining nodes.
     */
    public Optional<String> unhealthyBecause() {
        return brokenBecause.or(clusterProblem);
    }

    /** Returns why this process must exit, or empty if the process is working, regardless of the cluster's state. */
    public Optional<String> brokenBecause() {
        return brokenBecause;
    }
}
