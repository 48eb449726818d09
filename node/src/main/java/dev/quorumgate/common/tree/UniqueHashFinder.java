package dev.quorumgate.common.tree;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Finds the hashes that occur only once in a sequence. Reads the sequence lazily, on first use. Not thread-safe. */
public final class UniqueHashFinder {
    private static final int RECENT_SLOTS = 1 << 13;

    private final Consumer<LongConsumer> sequence;
    private long @Nullable [] sorted;

    public UniqueHashFinder(Consumer<LongConsumer> sequence) {
        this.sequence = sequence;
    }

    /** Returns whether the hash occurs exactly once. The hash must be in the sequence. */
    public boolean isUnique(long hash) {
        if (sorted == null) {
            sorted = readSortedHashes();
        }
        int index = Arrays.binarySearch(sorted, hash);
        return (index == 0 || sorted[index - 1] != hash) && (index == sorted.length - 1 || sorted[index + 1] != hash);
    }

    /** Reads and sorts the hashes. Two copies prove a duplicate, so most further copies are dropped before sorting. */
    private long[] readSortedHashes() {
        long[] recent = new long[RECENT_SLOTS];
        int[] copies = new int[RECENT_SLOTS];
        LongStream.Builder hashes = LongStream.builder();
        sequence.accept(hash -> {
            int slot = Math.floorMod(Long.hashCode(hash), RECENT_SLOTS);
            copies[slot] = recent[slot] == hash ? copies[slot] + 1 : 1;
            recent[slot] = hash;
            if (copies[slot] <= 2) {
                hashes.add(hash);
            }
        });
        return hashes.build().sorted().toArray();
    }
}
