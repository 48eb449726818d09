package dev.quorumgate.cluster.model;

import java.util.Arrays;

/** A group's key and content hash, used to compare replicas. */
public final class GroupDigest {
    private final byte[] key;
    private final long hash;

    /**
     * Creates a digest.
     *
     * @param key the encoded grouping key, whose unsigned byte order is the key order. The caller must not modify the
     *     array
     * @param hash the hash of all stored data of the group
     */
    public GroupDigest(byte[] key, long hash) {
        this.key = key;
        this.hash = hash;
    }

    /** Returns the encoded grouping key. The caller must not modify the array. */
    public byte[] key() {
        return key;
    }

    public long hash() {
        return hash;
    }

    public int compareKeys(GroupDigest other) {
        return Arrays.compareUnsigned(key, other.key);
    }
}
