package dev.quorumgate.app.lifecycle;

import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.gateway.telemetry.Readiness;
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

    private static final long CLOSING_MILLIS = 3000;

    private final Readiness readiness = new Readiness();
    private final AtomicReference<@Nullable Reason> worst = new AtomicReference<>();

    /** Runs before the process exits after any fault. A no-op until there is a store to close. */
    private volatile Runnable lastAct = () -> {};

    private volatile Consumer<String> announce = reason -> {};

    private record Reason(Fault fault, String detail) {}

    public Readiness readiness() {
        return readiness;
    }

    /**
     * Registers the action that closes the store after a fault, because the process must not exit while native code is
     * running.
     */
    public void closeAtEnd(Runnable closeStore) {
        lastAct = closeStore;
    }

    /** Sets the listener that receives the first fault's description. The listener must not block. */
    public void announceBy(Consumer<String> action) {
        announce = action;
    }

    @Override
    public void report(Fault fault, String detail) {
        readiness.unhealthy(detail);
        Reason reason = new Reason(fault, detail);
        boolean isFirst = worst.compareAndSet(null, reason);
        // Prefer any other fault to RAFT_STOPPED, which is the least specific.
        worst.updateAndGet(
                known -> known == null || (known.fault == Fault.RAFT_STOPPED && fault != known.fault) ? reason : known);
        if (isFirst || fault != Fault.RAFT_STOPPED) {
            logger.error("this node stops: {}", detail);
        }
        if (isFirst) {
            Thread end = new Thread(this::end, "supervisor");
            end.setDaemon(true);
            end.start();
            announce.accept(detail);
        }
    }

    private void end() {
        try {
            TimeUnit.MILLISECONDS.sleep(GRACE_MILLIS);
            // The JVM exits through the C library, which destroys RocksDB's locks while its threads use them. That
            // would abort the process with another exit code.
            Thread closing = new Thread(lastAct, "closing");
            closing.setDaemon(true);
            closing.start();
            closing.join(CLOSING_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Reason reason = Objects.requireNonNull(worst.get());
        try {
            Logging.endWith(logger, "stopped: " + reason.detail);
        } finally {
            // The process must exit even if logging the last line runs out of memory. Unlike exit, halt skips the
            // shutdown hooks, which would try to stop the failed components cleanly.
            Runtime.getRuntime().halt(NodeExitCode.of(reason.fault).number());
        }
    }
}
