package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.RefusedPush;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A bounded in-memory log of the pushes that this node has rejected most recently. Repetitions of an error share one
 * entry, and the entries per job are limited, so that one broken job does not hide the others. Thread-safe.
 */
public final class RefusalLog {
    private static final int FORBIDDEN = 403;
    private static final int ENTRIES_MAX = 200;
    private static final int ENTRIES_PER_JOB_MAX = 20;

    private final RefusalCounts tally = new RefusalCounts();

    /** The rejected pushes, oldest first. */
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

    /** Returns the number of rejected pushes per job since startup. */
    public RefusalCounts tally() {
        return tally;
    }

    /**
     * Returns the priority of an entry; lower priorities are evicted first. Any user can cause a 403, and an outage
     * affects all jobs, so neither should evict the errors of individual jobs.
     */
    private static int weight(RefusedPush push) {
        return push.isFinal() && push.status() != FORBIDDEN ? 1 : 0;
    }

    private static boolean isRepeatedBy(RefusedPush earlier, RefusedPush later) {
        return earlier.status() == later.status()
                && earlier.key().equals(later.key())
                && (later.key().isPresent() || earlier.request().equals(later.request()));
    }
}
