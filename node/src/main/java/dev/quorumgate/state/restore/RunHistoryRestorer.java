package dev.quorumgate.state.restore;

import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;

/** Restores a job's group tombstones, refused pushes and ping settings, without overwriting newer ones. */
record RunHistoryRestorer(HistoryDelta history) {
    /**
     * Restores the tombstone, refused push and job settings that were saved with a group.
     *
     * @param isStored true if the runs were merged into a stored group, so that only the job settings are restored
     */
    void restore(Group group, DeletedGroup.UndoState undoState, boolean isStored) {
        history.failures().onRestored(group.key());
        Group existing = history.findTombstone(group.key());
        // A deletion by selector leaves the same runs behind, but no longer expects the group.
        boolean isReplaceable =
                existing == null || (existing.isDeletedBySelector() && existing.lastRunNanos() <= group.lastRunNanos());
        if (!isStored && isReplaceable) {
            switch (undoState.runLocation()) {
                case EXPIRED ->
                    history.addTombstone(group.toBuilder().markExpired().build());
                case DELETED -> history.addTombstone(group);
                case STORED, NOWHERE -> {}
            }
        }
        undoState
                .refusal()
                .filter(any -> !isStored && history.refusals().byKey().get(group.key()) == null)
                .ifPresent(history::recordRefusal);
        if (undoState.jobWideSettings().isPresent()) {
            history.updateRunCounters(
                    group.key().job(),
                    counters -> counters.with(counters.jobWideSettings().or(undoState::jobWideSettings)));
        }
    }
}
