package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.http.server.ReadMemoryBudget;
import java.time.Clock;

/**
 * Holds this node's alarms, heap usage and push admission state. Replication reads this state, and the monitors in
 * {@link NodeAlarms}, which depend on replication, update it. Creating this object first breaks the dependency cycle,
 * at the cost of one late-bound callback. Thread-safe.
 */
public final class NodeHealthState {
    private final AlarmRegistry alarmRegistry;
    private final HeapUsage heapUsage;
    private final ReadMemoryBudget readMemoryBudget;
    private final PushAdmission pushAdmission;
    private volatile Runnable memberPoller = () -> {};

    public NodeHealthState(NodeConfig config, HeapBudgets heap, Clock clock) {
        // The leader must react to an alarm immediately, because another second of pushes could fill its heap or disk.
        alarmRegistry = new AlarmRegistry(clock, this::pollMembers);
        heapUsage = new HeapUsage(heap, config.otlp().senderBytes());
        readMemoryBudget = new ReadMemoryBudget(heap);
        pushAdmission = new PushAdmission(
                config.trashBytes(), config.otlp().senderBytes(), heapUsage::toReport, this::pollMembers);
        heapUsage.register(HeapBudgets.Component.SCRAPE_CACHE, readMemoryBudget.cache()::heapBytes);
        heapUsage.register(HeapBudgets.Component.JOB_CACHE, JobCache.SHARED::heapBytes);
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
