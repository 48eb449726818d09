package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;

/**
 * The maximum request body size. A body that is too large to parse is rejected before it uses any memory.
 *
 * @param isOfHeap true if the heap size determines the limit, false if {@code --push.max-body-size} does
 */
public record BodyLimit(int bytes, boolean isOfHeap) {
    public static BodyLimit of(int flagBytes, HeapBudgets plan) {
        return new BodyLimit((int) Math.min(flagBytes, plan.bodyBytesMax()), plan.bodyBytesMax() < flagBytes);
    }

    public RequestException refusal() {
        return isOfHeap
                ? new RequestException(
                        RefusalReason.TOO_LARGE,
                        "the body has more than " + bytes
                                + " bytes, the most that this node can parse with its memory; push less at a time, or give the node more memory ("
                                + Alarm.HEAP_SETTING + ")")
                : RequestException.bodyTooLarge(bytes);
    }
}
