package dev.quorumgate.gateway.jobs.cache;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Numbers distinct 64-bit hashes in the order of their first occurrence. Needs a quarter of the memory of a map, which
 * matters for a job with 100,000 checks. Not thread-safe.
 */
public final class HashIndex {
    public static final int BYTES_PER_HASH_MAX = 24;

    /** Keeps clients from choosing labels whose hashes all want the same slot. */
    private static final long MULTIPLIER = ThreadLocalRandom.current().nextLong() | 1;

    private final long[] hashes;

    /** An open-addressing table, at most half full, of each hash's number plus one. */
    private final int[] slots;

    private int size;

    public HashIndex(int capacity) {
        this.hashes = new long[capacity];
        this.slots = new int[4 * Integer.highestOneBit(Math.max(1, capacity))];
    }

    /** Returns the number of the hash, which is {@link #size} if the hash is new. */
    public int add(long hash) {
        int slot = findSlot(hash);
        if (slots[slot] == 0) {
            hashes[size] = hash;
            slots[slot] = ++size;
        }
        return slots[slot] - 1;
    }

    /** Returns the number of the hash, or -1 if it has not been added. */
    public int numberOf(long hash) {
        return slots[findSlot(hash)] - 1;
    }

    public long hashAt(int number) {
        return hashes[number];
    }

    public int size() {
        return size;
    }

    public int capacity() {
        return hashes.length;
    }

    private int findSlot(long hash) {
        int slot = (int) ((hash * MULTIPLIER) >>> Long.numberOfLeadingZeros(slots.length - 1));
        while (slots[slot] != 0 && hashes[slots[slot] - 1] != hash) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }
}
