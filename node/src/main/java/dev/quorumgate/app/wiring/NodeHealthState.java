package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.leader.QuorumClock;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.ReadMemoryBudget;
import java.time.Clock;

/**
 * Holds this node's alarms, heap usage, quorum clock and push admission state. Replication reads this state, and the
 * monitors in {@link NodeAlarms}, which depend on replication, update it. Creating this object first breaks the
 * dependency cycle, at the cost of one late-bound callback. Thread-safe.
 */
public final class NodeHealthState {
    private static final long CLOCK_POLL_MILLIS = 50;

    private final AlarmRegistry alarmRegistry;
    private final HeapUsage heapUsage;
    private final ReadMemoryBudget readMemoryBudget;
    private final QuorumClock quorumClock;
    private final PushAdmission pushAdmission;
    private volatile Runnable memberPoller = () -> {};

    public NodeHealthState(NodeConfig config, HeapBudgets heap, Clock clock) {
        // The leader must react to an alarm immediately, because another second of pushes could fill its heap or disk.
        alarmRegistry = new AlarmRegistry(clock, this::pollMembers);
        heapUsage = new HeapUsage(heap, config.otlp().senderBytes());
        readMemoryBudget = new ReadMemoryBudget(heap);
        quorumClock = new QuorumClock(clock, System::nanoTime);
        pushAdmission = new PushAdmission(
                config.trashBytes(), config.otlp().senderBytes(), heapUsage::toReport, quorumClock, this::pollMembers);
        heapUsage.register(HeapBudgets.Component.SCRAPE_CACHE, readMemoryBudget.cache()::heapBytes);
        heapUsage.register(HeapBudgets.Component.JOB_CACHE, readMemoryBudget.jobCache()::heapBytes);
    }

    public AlarmRegistry alarmRegistry() {
        return alarmRegistry;
    }

    public HeapUsage heapUsage() {
        return heapUsage;
    }

    public ReadMemoryBudget readMemoryBudget() {
        return readMemoryBudget;
    }

    public QuorumClock quorumClock() {
        return quorumClock;
    }

    /** Waits until the quorum clock is settled, which takes a few seconds at most. */
    public void awaitQuorumClock() throws InterruptedException {
        while (!quorumClock.isSettled()) {
            pollMembers();
            Thread.sleep(CLOCK_POLL_MILLIS);
        }
    }

    public PushAdmission pushAdmission() {
        return pushAdmission;
    }

    /**
     * Polls the other members for status reports now, instead of within a second. Does nothing until the monitors have
     * started.
     */
    public void pollMembers() {
        memberPoller.run();
    }

    void setMemberPoller(Runnable memberPoller) {
        this.memberPoller = memberPoller;
    }
}
