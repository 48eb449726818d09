package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.RunHistory;
import java.util.List;
import java.util.Optional;

/** Values that are part of no view. With them, a reader treats a group that is not stored like one that is. */
public final class Placeholders {
    private Placeholders() {}

    public static Group refused(RefusedGroups.Entry entry) {
        return Group.empty(entry.key(), 0).toBuilder()
                .runs(RunHistory.NONE.with(entry.refusal()))
                .build();
    }

    /** Returns a group that only a schedule names. A time of 0 means that it has never run. */
    public static Group awaited(GroupingKey key, long lastRunNanos) {
        return Group.empty(key, 0).toBuilder().pushed(0, lastRunNanos).build();
    }

    /** Returns the history of these ascending times, in Unix seconds; empty if there are none. */
    public static Optional<PushHistory> history(List<Long> times) {
        PushHistory history = null;
        for (long time : times) {
            history = history == null ? PushHistory.of(time) : history.with(time, true, PushHistory.Depth.FULL);
        }
        return Optional.ofNullable(history);
    }
}
