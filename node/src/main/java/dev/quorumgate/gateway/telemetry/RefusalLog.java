package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.request.Challenges;
import dev.quorumgate.gateway.request.RefusalReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A bounded in-memory log of the pushes that this node has rejected most recently. Repetitions of an error share one
 * entry, and the entries per job are limited, so that one broken job does not hide the others. Anybody can cause
 * a 401, so those entries have a quota of their own. Thread-safe.
 */
public final class RefusalLog {
    private static final int FORBIDDEN = 403;
    private static final int ENTRIES_MAX = 200;
    private static final int ENTRIES_PER_JOB_MAX = 20;
    private static final int UNAUTHORIZED_MAX = 50;
    private static final int UNAUTHORIZED_PER_JOB_MAX = 10;

    private final RefusalCounts counts = new RefusalCounts();

    /** The rejected pushes, oldest first. */
    private final List<RefusedPush> entries = new ArrayList<>();

    /** The pushes that were rejected with 401, oldest first. */
    private final List<RefusedPush> unauthorized = new ArrayList<>();

    private final Challenges challenges;

    public RefusalLog() {
        this(System::nanoTime);
    }

    public RefusalLog(LongSupplier nanoTime) {
        this.challenges = new Challenges(nanoTime);
    }

    public synchronized void add(RefusedPush push) {
        if (push.status() == RefusalReason.UNAUTHORIZED.status()) {
            addUnauthorized(unauthorized, push);
            return;
        }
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
        List<RefusedPush> lockedOut = new ArrayList<>(unauthorized);
        challenges.listedPushes().forEach(push -> addUnauthorized(lockedOut, push));
        return Stream.concat(entries.stream(), lockedOut.stream()).toList();
    }

    /** Returns the pushes without credentials that their clients may still retry. */
    public Challenges challenges() {
        return challenges;
    }

    /** Returns the number of rejected pushes per job since startup. */
    public RefusalCounts countsByJob() {
        return counts;
    }

    private static void addUnauthorized(List<RefusedPush> list, RefusedPush push) {
        // Without a group, only the address identifies the sender.
        Optional<RefusedPush> duplicate = list.stream()
                .filter(each -> isSameRefusal(each, push)
                        && (push.key().isPresent() || each.sourceHost().equals(push.sourceHost())))
                .findAny();
        duplicate.ifPresent(list::remove);
        list.add(push.withCount(push.count() + duplicate.map(RefusedPush::count).orElse(0L)));
        List<RefusedPush> jobEntries =
                list.stream().filter(each -> each.job().equals(push.job())).toList();
        if (jobEntries.size() > UNAUTHORIZED_PER_JOB_MAX) {
            list.remove(RefusedPush.findFirstOfBusiestHost(jobEntries, Function.identity()));
        } else if (list.size() > UNAUTHORIZED_MAX) {
            list.remove(RefusedPush.findFirstOfBusiestHost(list, Function.identity()));
        }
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
                && ((earlier.hasCompleteKey() && later.hasCompleteKey())
                        || earlier.request().equals(later.request()));
    }
}
