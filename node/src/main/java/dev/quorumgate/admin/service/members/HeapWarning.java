package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.text.ByteCount;
import java.util.function.LongSupplier;

/**
 * Warns if a joining node's heap is so small that adding the node would shrink the trash on all members.
 *
 * @param trashBytes supplies the current trash capacity, so the check must run before the node is added
 */
record HeapWarning(ClusterAdmin admin, LongSupplier trashBytes) {
    /**
     * Returns the warning for a joining node, or an empty string if its heap is large enough or it does not respond.
     */
    String checkNode(Member node) {
        return admin.fetchReport(node, 0, MemberPoll.TIMEOUT)
                .thenApply(report -> formatWarning(node, report.heap().budgets()))
                .exceptionally(failure -> "")
                .join();
    }

    private String formatWarning(Member node, HeapBudgets budgets) {
        long before = trashBytes.getAsLong();
        long after = budgets.budgetOf(HeapBudgets.Component.TRASH);
        // Tolerate 1%, because machines of the same size have slightly different heaps.
        if (after >= before - before / 100) {
            return "";
        }
        return node.name() + " has a heap of only " + ByteCount.format(budgets.heapBytes())
                + ". With it, the trash of all members shrinks from " + ByteCount.format(before) + " to "
                + ByteCount.format(after)
                + ", and drops the oldest deletions that do not fit."
                + " The space for OTLP senders and idempotency keys may shrink too. Give the node more memory ("
                + Alarm.HEAP_SETTING + ")";
    }
}
