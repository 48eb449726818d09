package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.ClusterView;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * Remembers this node's commit index of {@link ClusterView#LAG_MAX} ago. Every node reports that index, so a member's
 * lag remains known when the member or the leader restarts. Time is counted in samples, so that a pause of this process
 * is not mistaken for another member's lag. Thread-safe.
 */
final class CommitHistory {
    private final Queue<Long> samples = new ArrayDeque<>();
    private OptionalLong overdueIndex = OptionalLong.empty();

    /** Records the current commit index. Call once a second. */
    synchronized void record(long commitIndex) {
        samples.add(commitIndex);
        if (samples.size() > ClusterView.LAG_MAX.toSeconds()) {
            overdueIndex = OptionalLong.of(samples.remove());
        }
    }

    /** Returns the index that every replicating member has applied by now, or empty shortly after startup. */
    synchronized OptionalLong overdueIndex() {
        return overdueIndex;
    }
}
