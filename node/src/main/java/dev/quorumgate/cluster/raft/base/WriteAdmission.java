package dev.quorumgate.cluster.raft.base;

import java.util.Optional;

/** Whether the other members have space for the next entry of this node. Calls may overlap. */
public interface WriteAdmission {
    /** Why no pushes can be stored; empty if they can, or if this node does not lead. */
    Optional<String> refusesPushesBecause();

    /** Whether this node knows what the other members can store, which a new leader must ask them. */
    boolean knowsEntryLimits();

    /** The highest format of entries that all voters can read, as far as known. */
    int commonFormat();

    /** The room for deleted groups. */
    long trashBytesMax();

    /** Makes a new leader ask the others immediately. */
    void askOthers();

    /** Why another member cannot store an entry of this size; empty if all can, as far as this node knows. */
    Optional<String> refusesEntryBecause(int bytes);
}
