package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.AlarmBoard;
import dev.quorumgate.cluster.alarms.HeapUse;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.model.HeapPlan;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.ReadMemory;
import java.time.Clock;

/**
 * The condition of this node: its alarms, its use of the heap, and which pushes it admits. Replication reads it, and the watches of {@link
 * NodeAlarms}, which need replication, update it. Creating it before both breaks that cycle, at the price of one callback that is bound later.
 * Thread-safe.
 */
public final class NodeCondition {
    private final AlarmBoard board;
    private final HeapUse heapUse;
    private final ReadMemory readMemory;
    private final PushAdmission admission;
    private volatile Runnable poll = () -> {};

    public NodeCondition(NodeConfig config, HeapPlan heap, Clock clock) {
        // A leader decides at once: a second of further pushes could fill the rest of its heap or disk.
        board = new AlarmBoard(clock, this::askMembers);
        heapUse = new HeapUse(heap, config.otlp().senderBytes());
        readMemory = new ReadMemory(heap);
        admission =
                new PushAdmission(config.trashBytes(), config.otlp().senderBytes(), heapUse::report, this::askMembers);
        heapUse.add(HeapPlan.Part.SCRAPE_CACHE, readMemory.cache()::bytes);
    }

    public AlarmBoard board() {
        return board;
    }

    public HeapUse heapUse() {
        return heapUse;
    }

    public ReadMemory readMemory() {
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
