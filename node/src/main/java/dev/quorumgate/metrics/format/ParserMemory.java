package dev.quorumgate.metrics.format;

import dev.quorumgate.metrics.model.Label;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory used to parse one push body. A small body is charged its worst case in advance. The worst
 * case of a large body would never fit, so a large body is charged per line and label, and its labels are interned.
 * Series and families that are too short to pay for their objects are charged the difference. Single-use.
 */
public final class ParserMemory {
    /** The near worst-case parser memory per body byte, reached by samples of about 16 bytes. */
    public static final int WORST_BYTES_PER_BYTE = 24;

    /**
     * The best-case parser memory per body byte: the metrics in stored and encoded form, with references to their
     * labels.
     */
    public static final int LEAST_BYTES_PER_BYTE = 3;

    /** An instance that charges nothing, for a body that needs no limit. */
    public static final ParserMemory UNCOUNTED = new ParserMemory(bytes -> {}, 0, null);

    private static final int SMALL_BODY_BYTES = 1 << 20;

    /**
     * The memory for a text line or protobuf message that starts a metric family. Adding a series to a family takes
     * less.
     */
    private static final int ITEM_BYTES = 500;

    /** The memory for a label, its two strings and its entry in {@link #labels}, excluding the characters. */
    private static final int LABEL_BYTES = 170;

    /** The memory for the shortest family with one series, until its command is built. */
    private static final int FAMILY_BYTES = 400;

    /** The memory for a series without labels, until its command is built. */
    private static final int SERIES_BYTES = 200;

    /** The memory for another use of an interned label, or for a bucket that is out of order. */
    private static final int ELEMENT_BYTES = 64;

    /** The number of such elements that {@link #ITEM_BYTES} covers. */
    private static final int ELEMENTS_PER_ITEM = 16;

    private final LongConsumer reserveMemory;
    private final @Nullable Map<LabelKey, Label> labels;

    /** The number of bytes that may still be charged before the worst case is reached. */
    private long bytesLeft;

    /** The number of elements in the current line or message. */
    private int elements;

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
            return new ParserMemory(reserveMemory, 0, null);
        }
        ParserMemory memory = new ParserMemory(reserveMemory, worstCaseBytes, new HashMap<>());
        memory.charge((LEAST_BYTES_PER_BYTE - 1L) * length);
        return memory;
    }

    /** Charges the memory for one text line or protobuf message. */
    public void chargeLineOrMessage() {
        if (bytesLeft > 0) {
            elements = 0;
            charge(ITEM_BYTES);
        }
    }

    /** Charges the memory for a small part of the current line or message, of which there may be millions. */
    public void chargeElement() {
        if (bytesLeft > 0 && ++elements > ELEMENTS_PER_ITEM) {
            charge(ELEMENT_BYTES);
        }
    }

    /** Charges the excess memory of a family, given the length of its message or its first sample line. */
    public void chargeFamily(int length) {
        chargeExcess(FAMILY_BYTES, length, reserveMemory);
    }

    /** Charges the excess memory of a series, given the length of its message or sample line. */
    public void chargeSeries(int length) {
        chargeExcess(SERIES_BYTES, length, reserveMemory);
    }

    /** Charges the part of {@code bytes} that exceeds the usual worst case for input of the given length. */
    public static void chargeExcess(long bytes, int length, LongConsumer reserveMemory) {
        long excess = bytes - (long) WORST_BYTES_PER_BYTE * length;
        if (excess > 0) {
            reserveMemory.accept(excess);
        }
    }

    /**
     * Returns a label with the given name and value. In a large body, equal labels share one instance and are charged
     * once.
     */
    public Label internLabel(String name, String value) {
        if (labels == null) {
            return new Label(name, value);
        }
        if (name.length() + value.length() < ELEMENT_BYTES / (LEAST_BYTES_PER_BYTE + 1)) {
            chargeElement(); // a longer label has paid with its length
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
