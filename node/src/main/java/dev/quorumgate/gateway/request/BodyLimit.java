package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.common.text.Reason;

/**
 * The maximum request body size. A body that is too large to parse is rejected before it uses any memory.
 *
 * @param isLimitedByHeap true if the heap size determines the limit, false if {@code --push.max-body-size} does
 */
public record BodyLimit(int bytes, boolean isLimitedByHeap) {
    public static BodyLimit of(int flagBytes, HeapBudgets budgets) {
        return new BodyLimit((int) Math.min(flagBytes, budgets.bodyBytesMax()), budgets.bodyBytesMax() < flagBytes);
    }

    public RequestException newTooLargeException() {
        return isLimitedByHeap
                ? new RequestException(
                        RefusalReason.TOO_LARGE,
                        Reason.of(
                                "the body has more than %s bytes, the most that this node can parse with its memory; push less at a time, or give the node more memory (%s)",
                                bytes, Reason.ofPublic(Alarm.HEAP_SETTING)))
                : RequestException.bodyTooLarge(bytes);
    }
}
