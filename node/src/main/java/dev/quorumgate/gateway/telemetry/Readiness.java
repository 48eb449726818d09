package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Whether this node is ready for requests, by its own knowledge. The code that starts and stops the node sets it.
 * Its calls may overlap, so the last step of a start does not take back a stop.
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

    /** Sets the node to not ready, until another call changes that. */
    public void unready(String reason) {
        unreadyBecause = Optional.of(reason);
    }

    /** Adds a reason that is read each time; empty while the node is ready. */
    public void askAlso(Supplier<Optional<String>> reason) {
        objection = reason;
    }

    /** Sets the node to not ready as long as an operator wants. Returns the previous value. */
    public boolean setDrained(boolean drained) {
        return isDrained.getAndSet(drained);
    }

    public boolean isDrained() {
        return isDrained.get();
    }

    public StopPermission stopPermission() {
        return stopPermission;
    }

    /** To the other members, a node that is shutting down is like one that has the permission. */
    public StopState stopState() {
        return stoppingBecause.isPresent() || brokenBecause.isPresent() ? StopState.PERMITTED : stopPermission.state();
    }

    /** Sets whether the node has yet to store the file of its Pushgateway, which other new members wait for. */
    public void setTakingOver(boolean takingOver) {
        isTakingOver = takingOver;
    }

    public boolean isTakingOver() {
        return isTakingOver;
    }

    /** Sets the node to not ready for good. */
    public void stopping(String reason) {
        stoppingBecause = Optional.of(reason);
    }

    /** Sets the node to unhealthy for good, because the process is about to end. */
    public void unhealthy(String reason) {
        brokenBecause = Optional.of(reason);
    }

    /** Adds a reason to be unhealthy that is read each time, and that a restart may not remove. */
    public void askAboutHealth(Supplier<Optional<String>> reason) {
        clusterProblem = reason;
    }

    /** Returns why the node is not ready; empty if it is ready. */
    public Optional<String> unreadyBecause() {
        return brokenBecause
                .or(() -> stoppingBecause)
                .or(objection)
                .or(() -> isDrained.get() ? Optional.of(DRAINED) : unreadyBecause);
    }

    /**
     * Returns why the node is unhealthy; empty if it is healthy. A lost majority is no reason, because an orchestrator would then
     * kill the remaining nodes.
     */
    public Optional<String> unhealthyBecause() {
        return brokenBecause.or(clusterProblem);
    }

    /** Returns why this process has to end; empty if it works, whatever the state of the cluster. */
    public Optional<String> brokenBecause() {
        return brokenBecause;
    }
}
