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

    private final RefusalCounts counts = new RefusalCounts();

    /** The rejected pushes, oldest first. */
    private final List<RefusedPush> entries = new ArrayList<>();

    public synchronized void add(RefusedPush push) {
        List<RefusedPush> jobEntries =
                entries.stream().filter(each -> each.job().equals(push.job())).toList();
        Optional<RefusedPush> duplicate =
                jobEntries.stream().filter(each -> isSameRefusal(each, push)).findAny();
        if (duplicate.isPresent()) {
            entries.remove(duplicate.get());
        } else if (jobEntries.size() == ENTRIES_PER_JOB_MAX || entries.size() == ENTRIES_MAX) {
            RefusedPush evictionCandidate = Collections.min(
                    jobEntries.size() == ENTRIES_PER_JOB_MAX ? jobEntries : entries,
                    Comparator.comparingInt(RefusalLog::retentionPriority));
            if (push.status() == FORBIDDEN && retentionPriority(evictionCandidate) > retentionPriority(push)) {
                return;
            }
            entries.remove(evictionCandidate);
        }
        entries.add(
                push.withCount(push.count() + duplicate.map(RefusedPush::count).orElse(0L)));
    }

    public synchronized List<RefusedPush> entries() {
        return List.copyOf(entries);
    }

    /** Returns the number of rejected pushes per job since startup. */
    public RefusalCounts countsByJob() {
        return counts;
    }

    /**
     * Returns the priority of an entry; lower priorities are evicted first. Any user can cause a 403, and an outage
     * affects all jobs, so neither should evict the errors of individual jobs.
     */
    private static int retentionPriority(RefusedPush push) {
        return push.isDefinitelyRejected() && push.status() != FORBIDDEN ? 1 : 0;
    }

    private static boolean isSameRefusal(RefusedPush earlier, RefusedPush later) {
        return earlier.status() == later.status()
                && earlier.key().equals(later.key())
                && (later.key().isPresent() || earlier.request().equals(later.request()));
    }
}
