package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.state.command.TableQuota;
import java.util.Optional;

/**
 * The members' storage limits and supported log format, which the leader checks before appending an entry. Thread-safe.
 */
public interface WriteAdmission {
    /** Returns the reason to reject all pushes, or empty if pushes can be stored or this node is not the leader. */
    Optional<String> pushRejectionReason();

    /** Returns whether the other members' entry size limits are known. A new leader must first request them. */
    boolean hasEntryLimits();

    /** Returns whether the time for an entry is known. After a start or a suspend, a quorum must first confirm it. */
    boolean isClockSettled();

    /**
     * Returns the highest log format that all members can read, or 0 if the format is unknown or this node is not the
     * leader.
     */
    int commonFormat();

    /** Returns the capacity of the trash, which holds deleted groups. */
    long trashBytesMax();

    /** Returns the quota for the replicated tables, sized for the member with the least memory. */
    TableQuota tableQuota();

    /** Returns the maximum uncompressed entry size that the member with the least memory can handle. */
    long uncompressedBytesMax();

    /** Makes a new leader request the other members' limits immediately. */
    void requestMemberLimits();

    /**
     * Returns the reason why another member cannot store an entry of the given size, or empty if the entry exceeds no
     * known limit.
     */
    Optional<String> entryRejectionReason(int bytes);
}
