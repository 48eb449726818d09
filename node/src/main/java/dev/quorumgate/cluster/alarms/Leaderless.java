package dev.quorumgate.cluster.alarms;

import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The members that have asked in the last few seconds. */
public final class Leaderless {
    private static final Duration KEPT_FOR = Duration.ofSeconds(3);

    private final Map<NodeId, Long> askedNanos = new ConcurrentHashMap<>();

    /** Records a request of a member that knows no leader. */
    public void add(NodeId id) {
        askedNanos.put(id, System.nanoTime());
    }

    /** The members that have sent such a request in the last seconds. */
    public List<NodeId> all() {
        long now = System.nanoTime();
        askedNanos.values().removeIf(at -> now - at > KEPT_FOR.toNanos());
        return askedNanos.keySet().stream().sorted().toList();
    }
}
