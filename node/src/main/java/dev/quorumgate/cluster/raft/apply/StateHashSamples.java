package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.state.view.StateView;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's state hashes at a few log indexes, chosen so that other members have some of the same indexes: for
 * each power of two, the latest index that is an odd multiple of it.
 *
 * <p>Idle members share their last index. Members that are {@code n} entries apart usually share an index about
 * {@code n} entries back, whatever the push rate. Replicas can thus be compared without coordination or log entries.
 * The apply thread records, and any thread may read.
 */
public final class StateHashSamples {
    private final AtomicReferenceArray<StateView.@Nullable Position> byTrailingZeros =
            new AtomicReferenceArray<>(Long.SIZE + 1);

    public void record(StateView.Position position) {
        if (position.appliedIndex() >= 0) {
            byTrailingZeros.setRelease(Long.numberOfTrailingZeros(position.appliedIndex()), position);
        }
    }

    /** Returns the hashes by log index. */
    public NavigableMap<Long, Long> byIndex() {
        NavigableMap<Long, Long> hashes = new TreeMap<>();
        for (int i = 0; i < byTrailingZeros.length(); i++) {
            StateView.Position position = byTrailingZeros.get(i);
            if (position != null) {
                hashes.put(position.appliedIndex(), position.comparableHash());
            }
        }
        return Collections.unmodifiableNavigableMap(hashes);
    }
}
