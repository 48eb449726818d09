package dev.quorumgate.metrics.format;

import dev.quorumgate.metrics.model.Label;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory that a parser takes. A small body is charged its worst case in advance. A large one could never be parsed at that price, so it is
 * charged for its lines and labels, and its series share equal labels. For one body.
 */
public final class ParserMemory {
    /** Memory for a byte of a body while it is parsed, nearly at worst: a body of nothing but short samples. */
    public static final int WORST_BYTES_PER_BYTE = 24;

    /** The same at best: the metrics as they are stored and as they are encoded, with the references to their labels. */
    public static final int LEAST_BYTES_PER_BYTE = 3;

    /** For a body that is paid for, or needs no limit. */
    public static final ParserMemory UNCOUNTED = new ParserMemory(bytes -> {}, 0, null);

    private static final int SMALL_BODY_BYTES = 1 << 20;

    /** A line or a message that begins a metric family. One that only adds a series takes less. */
    private static final int ITEM_BYTES = 500;

    /** A label with its two strings and its entry in {@link #labels}, beside their characters. */
    private static final int LABEL_BYTES = 170;

    private final LongConsumer take;
    private final @Nullable Map<LabelKey, Label> labels;

    /** The number of bytes that may still be charged before the worst case is reached. */
    private long bytesLeft;

    /** Comparable, so that labels with one hash code stay quick to find. */
    private record LabelKey(String name, String value) implements Comparable<LabelKey> {
        @Override
        public int compareTo(LabelKey other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : value.compareTo(other.value);
        }
    }

    private ParserMemory(LongConsumer take, long bytesLeft, @Nullable Map<LabelKey, Label> labels) {
        this.take = take;
        this.bytesLeft = bytesLeft;
        this.labels = labels;
    }

    /**
     * Charges the memory that depends only on the length of a body.
     *
     * @param take is called before memory is used, with the number of bytes, and may throw
     */
    public static ParserMemory forBody(int length, LongConsumer take) {
        long worst = (long) (WORST_BYTES_PER_BYTE - 1) * length; // the body itself is counted already
        if (length <= SMALL_BODY_BYTES) {
            take.accept(worst);
            return UNCOUNTED;
        }
        ParserMemory memory = new ParserMemory(take, worst, new HashMap<>());
        memory.take((LEAST_BYTES_PER_BYTE - 1L) * length);
        return memory;
    }

    /** Counts a line of text, or a message of protobuf. */
    public void countItem() {
        take(ITEM_BYTES);
    }

    /** Returns a label, which other series of the body may have too. */
    public Label label(String name, String value) {
        if (labels == null) {
            return new Label(name, value);
        }
        return labels.computeIfAbsent(new LabelKey(name, value), key -> {
            take(LABEL_BYTES + 2L * (name.length() + value.length()));
            return new Label(name, value);
        });
    }

    private void take(long bytes) {
        long counted = Math.min(bytes, bytesLeft);
        if (counted > 0) {
            bytesLeft -= counted;
            take.accept(counted);
        }
    }
}
