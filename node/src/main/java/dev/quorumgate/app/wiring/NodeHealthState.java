package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.ReadMemoryBudget;
import java.time.Clock;

/**
 * The condition of this node: its alarms, its use of the heap, and which pushes it admits. Replication reads it, and the watches of {@link
 * NodeAlarms}, which need replication, update it. Creating it before both breaks that cycle, at the price of one callback that is bound later.
 * Thread-safe.
 */
public final class NodeHealthState {
    private final AlarmRegistry board;
    private final HeapUsage heapUse;
    private final ReadMemoryBudget readMemory;
    private final PushAdmission admission;
    private volatile Runnable poll = () -> {};

    public NodeHealthState(NodeConfig config, HeapBudgets heap, Clock clock) {
        // A leader decides at once: a second of further pushes could fill the rest of its heap or disk.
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

    /** Asks the other members now instead of within a second. Does nothing until the watches have started. */
    public void askMembers() {
        poll.run();
    }

    void askMembersBy(Runnable poll) {
        this.poll = poll;
    }
}
