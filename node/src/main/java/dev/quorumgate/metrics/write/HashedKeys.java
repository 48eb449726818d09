package dev.quorumgate.metrics.write;

import java.util.function.Consumer;

/**
 * A set of 64-bit hashes, for finding the names and series that escaping makes equal. It is the only memory of a scrape that grows with the
 * store, so the process has one at a time.
 */
public final class HashedKeys {
    private static final Object TURN = new Object();
    private static final int TABLE_BITS = 6;

    /** Many small tables with open addressing, because a nearly full heap may have no place for a large array. 0 is a free slot. */
    private final long[][] tables = new long[1 << TABLE_BITS][4];

    private final int[] sizes = new int[tables.length];

    private HashedKeys() {}

    /** Runs work with an empty set, when no other thread has one. The work must not wait for a client. */
    public static void use(Consumer<HashedKeys> work) {
        synchronized (TURN) {
            work.accept(new HashedKeys());
        }
    }

    /** Adds a hash. Returns false if the set has it already. */
    public boolean add(long hash) {
        int table = tableOf(hash);
        long[] slots = tables[table];
        int slot = slotOf(hash, slots);
        if (slots[slot] != 0) {
            return false;
        }
        slots[slot] = stored(hash);
        if (++sizes[table] > slots.length / 4 * 3) {
            tables[table] = doubled(slots);
        }
        return true;
    }

    public boolean contains(long hash) {
        long[] slots = tables[tableOf(hash)];
        return slots[slotOf(hash, slots)] != 0;
    }

    private static int tableOf(long hash) {
        return (int) (hash >>> (Long.SIZE - TABLE_BITS));
    }

    private static int slotOf(long hash, long[] slots) {
        long wanted = stored(hash);
        int slot = (int) wanted & (slots.length - 1);
        while (slots[slot] != 0 && slots[slot] != wanted) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private static long stored(long hash) {
        return hash == 0 ? 1 : hash;
    }

    private static long[] doubled(long[] slots) {
        long[] more = new long[2 * slots.length];
        for (long hash : slots) {
            if (hash != 0) {
                more[slotOf(hash, more)] = hash;
            }
        }
        return more;
    }
}
