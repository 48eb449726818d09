package dev.quorumgate.metrics.write;

import java.util.function.Consumer;

/**
 * A set of 64-bit hashes, used to find names and series that collide after escaping. It is the only part of a scrape's
 * memory that grows with the stored data, so only one instance exists at a time.
 */
public final class HashedKeys {
    private static final Object LOCK = new Object();
    private static final int TABLE_BITS = 6;

    /**
     * Many small open-addressing tables, because a nearly full heap may have no space for one large array. A slot that
     * holds 0 is free.
     */
    private final long[][] tables = new long[1 << TABLE_BITS][4];

    private final int[] sizes = new int[tables.length];

    private HashedKeys() {}

    /**
     * Runs an action with a new, empty set, after waiting until no other thread uses a set. The action holds a global
     * lock, so it must not wait for a client.
     */
    public static void withExclusiveSet(Consumer<HashedKeys> action) {
        synchronized (LOCK) {
            action.accept(new HashedKeys());
        }
    }

    /** Adds a hash. Returns false if the set already contains it. */
    public boolean add(long hash) {
        int table = tableIndex(hash);
        long[] slots = tables[table];
        int slot = findSlot(hash, slots);
        if (slots[slot] != 0) {
            return false;
        }
        slots[slot] = toNonZero(hash);
        if (++sizes[table] > slots.length / 4 * 3) {
            tables[table] = growTable(slots);
        }
        return true;
    }

    public boolean contains(long hash) {
        long[] slots = tables[tableIndex(hash)];
        return slots[findSlot(hash, slots)] != 0;
    }

    private static int tableIndex(long hash) {
        return (int) (hash >>> (Long.SIZE - TABLE_BITS));
    }

    private static int findSlot(long hash, long[] slots) {
        long wanted = toNonZero(hash);
        int slot = (int) wanted & (slots.length - 1);
        while (slots[slot] != 0 && slots[slot] != wanted) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private static long toNonZero(long hash) {
        return hash == 0 ? 1 : hash;
    }

    private static long[] growTable(long[] slots) {
        long[] grown = new long[2 * slots.length];
        for (long hash : slots) {
            if (hash != 0) {
                grown[findSlot(hash, grown)] = hash;
            }
        }
        return grown;
    }
}
