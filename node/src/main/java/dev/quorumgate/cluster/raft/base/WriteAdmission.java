package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.state.command.TableQuota;
import java.util.Optional;

/** What the members can store, which a leader must know before it appends an entry. Thread-safe. */
public interface WriteAdmission {
    /** Why no pushes can be stored; empty if they can, or if this node does not lead. */
    Optional<String> refusesPushesBecause();

    /** Whether this node knows what the other members can store, which a new leader must ask them. */
    boolean knowsEntryLimits();

    /** The highest format of entries that all members can read; 0 if this node does not lead, or does not know. */
    int commonFormat();

    /** The room for deleted groups. */
    long trashBytesMax();

    /** The quota for the replicated tables, which fits the member with the least memory. */
    TableQuota tableQuota();

    /** The size to which the member with the least memory can unpack an entry. */
    long unpackedBytesMax();

    /** Makes a new leader ask the others immediately. */
    void askOthers();

    /** Why another member cannot store an entry of this size; empty if all can, as far as this node knows. */
    Optional<String> refusesEntryBecause(int bytes);
}
