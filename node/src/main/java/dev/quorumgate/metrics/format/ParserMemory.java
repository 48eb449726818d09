package dev.quorumgate.metrics.format;

import dev.quorumgate.metrics.model.Label;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory used to parse one push body. A small body is charged its worst case in advance. The worst
 * case of a large body would never fit, so a large body is charged per line and label, and its labels are interned.
 * Single-use.
 */
public final class ParserMemory {
    /** The near worst-case parser memory per body byte, reached by a body that consists only of short samples. */
    public static final int WORST_BYTES_PER_BYTE = 24;

    /**
     * The best-case parser memory per body byte: the metrics in stored and encoded form, with references to their
     * labels.
     */
    public static final int LEAST_BYTES_PER_BYTE = 3;

    /** An instance that charges nothing, for a body that was charged in advance or needs no limit. */
    public static final ParserMemory UNCOUNTED = new ParserMemory(bytes -> {}, 0, null);

    private static final int SMALL_BODY_BYTES = 1 << 20;

    /**
     * The memory for a text line or protobuf message that starts a metric family. Adding a series to a family takes
     * less.
     */
    private static final int ITEM_BYTES = 500;

    /** The memory for a label, its two strings and its entry in {@link #labels}, excluding the characters. */
    private static final int LABEL_BYTES = 170;

    private final LongConsumer reserveMemory;
    private final @Nullable Map<LabelKey, Label> labels;

    /** The number of bytes that may still be charged before the worst case is reached. */
    private long bytesLeft;

    /** The key of an interned label. It is comparable, so that lookups stay fast when hash codes collide. */
    private record LabelKey(String name, String value) implements Comparable<LabelKey> {
        @Override
        public int compareTo(LabelKey other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : value.compareTo(other.value);
        }
    }

    private ParserMemory(LongConsumer reserveMemory, long bytesLeft, @Nullable Map<LabelKey, Label> labels) {
        this.reserveMemory = reserveMemory;
        this.bytesLeft = bytesLeft;
        this.labels = labels;
    }

    /**
     * Starts the accounting for a body, and charges the memory that depends only on its length.
     *
     * @param reserveMemory called with a number of bytes before that memory is used; may throw
     */
    public static ParserMemory forBody(int length, LongConsumer reserveMemory) {
        long worstCaseBytes = (long) (WORST_BYTES_PER_BYTE - 1) * length; // the body itself is counted already
        if (length <= SMALL_BODY_BYTES) {
            reserveMemory.accept(worstCaseBytes);
            return UNCOUNTED;
        }
        ParserMemory memory = new ParserMemory(reserveMemory, worstCaseBytes, new HashMap<>());
        memory.charge((LEAST_BYTES_PER_BYTE - 1L) * length);
        return memory;
    }

    /** Charges the memory for one text line or protobuf message. */
    public void chargeLineOrMessage() {
        charge(ITEM_BYTES);
    }

    /**
     * Returns a label with the given name and value. In a large body, equal labels share one instance and are charged
     * once.
     */
    public Label internLabel(String name, String value) {
        if (labels == null) {
            return new Label(name, value);
        }
        return labels.computeIfAbsent(new LabelKey(name, value), key -> {
            charge(LABEL_BYTES + 2L * (name.length() + value.length()));
            return new Label(name, value);
        });
    }

    private void charge(long bytes) {
        long chargedBytes = Math.min(bytes, bytesLeft);
        if (chargedBytes > 0) {
            bytesLeft -= chargedBytes;
            reserveMemory.accept(chargedBytes);
        }
    }
}
