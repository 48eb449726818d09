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
    void putBack(Group group, DeletedGroup.Remains remains, boolean isStored) {
        if (!isStored && history.gone(group.key()) == null) {
            switch (remains.place()) {
                case EXPIRED -> history.keepRuns(group.toBuilder().expired().build());
                case DELETED -> history.keepRuns(group);
                case STORED, NOWHERE -> {}
            }
        }
        remains.refusal()
                .filter(any -> !isStored && history.refusals().byKey().get(group.key()) == null)
                .ifPresent(history::refused);
        if (remains.settingsOfJob().isPresent()) {
            history.changeLedger(
                    group.key().job(),
                    ledger -> ledger.with(ledger.description().or(remains::settingsOfJob)));
        }
    }
}
