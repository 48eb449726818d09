package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.FailedRun;
import dev.quorumgate.state.runs.GroupFailures;
import dev.quorumgate.state.runs.Run;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes the {@link FailureHistory} while a batch is applied. A group's failures last as long as the group, its
 * tombstone or its copy in the trash. Not thread-safe.
 */
public final class FailuresDelta {
    private static final long GROUP_STEPS = 30;

    /** The maximum number of failures evicted per insertion. This many small ones free enough space for the largest. */
    private static final int EVICTED_MAX = 50;

    private final HistoryDelta history;
    private final GroupsDelta groups;
    private final long timeNanos;

    /** The groups with failures that may have lost their last copy. */
    private final Set<GroupingKey> possiblyGone = new TreeSet<>();

    FailuresDelta(HistoryDelta history, GroupsDelta groups, long timeNanos) {
        this.history = history;
        this.groups = groups;
        this.timeNanos = timeNanos;
    }

    public void add(GroupingKey key, Run failure, String output) {
        if (groups.format().keepsFailureHistory()) {
            groups.workMeter().spendExempt(GROUP_STEPS, output.length());
            store(history.failureHistory().ofGroup(key).with(FailedRun.of(failure, output)));
            for (int i = 0; i < EVICTED_MAX && isOverQuota(); i++) {
                evictOne();
            }
        }
    }

    /** Shows the failures of a restored group again. */
    public void onRestored(GroupingKey key) {
        GroupFailures failures = history.failureHistory().byKey().get(key);
        if (failures != null) {
            store(failures.trashUntil(0));
            possiblyGone.add(key);
        }
    }

    void onPossiblyGone(GroupingKey key) {
        if (history.failureHistory().byKey().get(key) != null && possiblyGone.add(key)) {
            groups.workMeter().spendExempt(GROUP_STEPS, 0);
        }
    }

    boolean isOverQuota() {
        return history.failureHistory().bytes() > history.quota().failureBytes();
    }

    void evictOne() {
        groups.workMeter().spendExempt(GROUP_STEPS, 0);
        history.setFailureHistory(history.failureHistory().evictOne());
    }

    /** Hides the failures of groups that are only in the trash, and drops those that no undo can bring back. */
    void finish() {
        for (GroupingKey key : possiblyGone) {
            GroupFailures failures = history.failureHistory().ofGroup(key);
            boolean exists = groups.group(key) != null || history.findTombstone(key) != null;
            GroupFailures marked = exists ? failures : failures.trashUntil(timeNanos);
            store(history.trash().findGroup(key) == null ? marked.withoutTrashed() : marked);
        }
    }

    private void store(GroupFailures failures) {
        history.setFailureHistory(history.failureHistory().with(failures));
    }
}
