package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.ReadMemoryBudget;
import java.time.Clock;

/**
 * Holds this node's alarms, heap usage and push admission state. Replication reads this state, and the monitors in
 * {@link NodeAlarms}, which depend on replication, update it. Creating this object first breaks the dependency cycle,
 * at the cost of one late-bound callback. Thread-safe.
 */
public final class NodeHealthState {
    private final AlarmRegistry board;
    private final HeapUsage heapUse;
    private final ReadMemoryBudget readMemory;
    private final PushAdmission admission;
    private volatile Runnable poll = () -> {};

    public NodeHealthState(NodeConfig config, HeapBudgets heap, Clock clock) {
        // The leader must react to an alarm immediately, because another second of pushes could fill its heap or disk.
        board = new AlarmRegistry(clock, this::askMembers);
        heapUse = new HeapUsage(heap, config.otlp().senderBytes());
        readMemory = new ReadMemoryBudget(heap);
        admission =
                new PushAdmission(config.trashBytes(), config.otlp().senderBytes(), heapUse::report, this::askMembers);
        heapUse.add(HeapBudgets.Part.SCRAPE_CACHE, readMemory.cache()::bytes);
    }

    public AlarmRegistry board() {
        return board;
    }

    public HeapUsage heapUse() {
        return heapUse;
    }

    public ReadMemoryBudget readMemory() {
        return readMemory;
    }

    public PushAdmission admission() {
        return admission;
    }

    /**
     * Polls the other members for status reports now, instead of within a second. Does nothing until the monitors have
     * started.
     */
    public void askMembers() {
        poll.run();
    }

    void askMembersBy(Runnable poll) {
        this.poll = poll;
    }
}
