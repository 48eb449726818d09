package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.RunHistory;
import java.util.List;
import java.util.Optional;

/**
 * Creates placeholder groups and push histories that belong to no view, so that queries can treat a missing group like
 * a stored group.
 */
public final class Placeholders {
    private Placeholders() {}

    public static Group forRefusedGroup(RefusedGroups.Entry entry) {
        return Group.empty(entry.key(), 0).toBuilder()
                .runs(RunHistory.NONE.with(entry.refusal()))
                .build();
    }

    /**
     * Returns a placeholder for a group that a schedule expects but that is not stored. {@code lastRunNanos} is 0 if
     * the group has never run.
     */
    public static Group forExpectedGroup(GroupingKey key, long lastRunNanos) {
        return Group.empty(key, 0).toBuilder().recordPush(0, lastRunNanos).build();
    }

    /** Builds a push history from ascending times in Unix seconds, or returns empty if the list is empty. */
    public static Optional<PushHistory> buildPushHistory(List<Long> times) {
        PushHistory history = null;
        for (long time : times) {
            history = history == null ? PushHistory.of(time) : history.with(time, true, PushHistory.Retention.FULL);
        }
        return Optional.ofNullable(history);
    }
}
