package dev.quorumgate.cluster.model;

import java.util.Arrays;

/** The hash of a group. */
public final class GroupDigest {
    private final byte[] key;
    private final long hash;

    /**
     * A digest.
     *
     * @param key encoded; the unsigned order of the bytes is that of the keys. The caller must not change the array
     * @param hash of all stored data of the group
     */
    public GroupDigest(byte[] key, long hash) {
        this.key = key;
        this.hash = hash;
    }

    /** The caller must not change the array. */
    public byte[] key() {
        return key;
    }

    public long hash() {
        return hash;
    }

    /** Compares keys only. */
    public int compareKeys(GroupDigest other) {
        return Arrays.compareUnsigned(key, other.key);
    }
}
