package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;

/**
 * The size of the largest body that is read. A body that could not be parsed is refused before it takes any memory.
 *
 * @param isOfHeap whether the heap sets it, and not {@code --push.max-body-size}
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
