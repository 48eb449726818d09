package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.RefusedPush;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The pushes that this node has refused most recently, in memory. A client that repeats its mistake takes one place, and a job only a few, so that
 * one broken job does not hide the others. Thread-safe.
 */
public final class RefusalLog {
    private static final int FORBIDDEN = 403;
    private static final int ENTRIES_MAX = 200;
    private static final int ENTRIES_PER_JOB_MAX = 20;

    private final RefusalCounts tally = new RefusalCounts();

    /** The oldest one first. */
    private final List<RefusedPush> entries = new ArrayList<>();

    public synchronized void add(RefusedPush push) {
        List<RefusedPush> ofJob =
                entries.stream().filter(each -> each.job().equals(push.job())).toList();
        Optional<RefusedPush> repeated =
                ofJob.stream().filter(each -> isRepeatedBy(each, push)).findAny();
        if (repeated.isPresent()) {
            entries.remove(repeated.get());
        } else if (ofJob.size() == ENTRIES_PER_JOB_MAX || entries.size() == ENTRIES_MAX) {
            RefusedPush least = Collections.min(
                    ofJob.size() == ENTRIES_PER_JOB_MAX ? ofJob : entries, Comparator.comparingInt(RefusalLog::weight));
            if (push.status() == FORBIDDEN && weight(least) > weight(push)) {
                return;
            }
            entries.remove(least);
        }
        entries.add(
                push.withCount(push.count() + repeated.map(RefusedPush::count).orElse(0L)));
    }

    public synchronized List<RefusedPush> entries() {
        return List.copyOf(entries);
    }

    /** Returns the numbers since the start of the node. */
    public RefusalCounts tally() {
        return tally;
    }

    /** Any user can cause a 403, and an outage refuses the pushes of all jobs. Neither must displace the mistakes of some. */
    private static int weight(RefusedPush push) {
        return push.isFinal() && push.status() != FORBIDDEN ? 1 : 0;
    }

    private static boolean isRepeatedBy(RefusedPush earlier, RefusedPush later) {
        return earlier.status() == later.status()
                && earlier.key().equals(later.key())
                && (later.key().isPresent() || earlier.request().equals(later.request()));
    }
}
