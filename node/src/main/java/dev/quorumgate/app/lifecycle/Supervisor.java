package dev.quorumgate.app.lifecycle;

import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates the process after Raft has stopped, because the node would otherwise appear alive and serve stale data.
 * Waits briefly first, because Ratis may report the root cause after the first fault.
 */
public final class Supervisor implements NodeFaults {
    private static final Logger logger = LoggerFactory.getLogger(Supervisor.class);

    private static final long GRACE_MILLIS = 300;

    private static final long CLOSE_TIMEOUT_MILLIS = 3000;

    private final Readiness readiness = new Readiness();
    private final AtomicReference<@Nullable ExitReason> exitReason = new AtomicReference<>();

    /** Runs before the process exits after any fault. A no-op until there is a store to close. */
    private volatile Runnable exitCleanup = () -> {};

    private volatile Consumer<String> faultListener = reason -> {};

    private record ExitReason(Fault fault, String detail) {}

    public Readiness readiness() {
        return readiness;
    }

    /**
     * Registers the action that closes the store after a fault, because the process must not exit while native code is
     * running.
     */
    public void setExitCleanup(Runnable closeStore) {
        exitCleanup = closeStore;
    }

    /** Sets the listener that receives the first fault's description. The listener must not block. */
    public void setFaultListener(Consumer<String> listener) {
        faultListener = listener;
    }

    @Override
    public void report(Fault fault, String detail) {
        readiness.markUnhealthy(detail);
        ExitReason reason = new ExitReason(fault, detail);
        boolean isFirst = exitReason.compareAndSet(null, reason);
        // Prefer any other fault to RAFT_STOPPED, which is the least specific.
        exitReason.updateAndGet(current ->
                current == null || (current.fault == Fault.RAFT_STOPPED && fault != current.fault) ? reason : current);
        if (isFirst || fault != Fault.RAFT_STOPPED) {
            logger.error("this node stops: {}", detail);
        }
        if (isFirst) {
            Thread terminator = new Thread(this::terminateProcess, "supervisor");
            terminator.setDaemon(true);
            terminator.start();
            faultListener.accept(detail);
        }
    }

    private void terminateProcess() {
        try {
            TimeUnit.MILLISECONDS.sleep(GRACE_MILLIS);
            // The JVM exits through the C library, which destroys RocksDB's locks while its threads use them. That
            // would abort the process with another exit code.
            Thread cleanupThread = new Thread(exitCleanup, "closing");
            cleanupThread.setDaemon(true);
            cleanupThread.start();
            cleanupThread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ExitReason reason = Objects.requireNonNull(exitReason.get());
        try {
            Logging.shutdownWithError(logger, "stopped: " + reason.detail);
        } finally {
            // The process must exit even if logging the last line runs out of memory. Unlike exit, halt skips the
            // shutdown hooks, which would try to stop the failed components cleanly.
            Runtime.getRuntime().halt(NodeExitCode.of(reason.fault).number());
        }
    }
}
