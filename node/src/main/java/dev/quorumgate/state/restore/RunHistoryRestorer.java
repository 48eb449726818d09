package dev.quorumgate.state.restore;

import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;

/** Restores the gone groups, the refusals and the settings of a job. Newer ones are kept. */
record RunHistoryRestorer(HistoryDelta history) {
    /** @param isStored whether a stored group has taken the runs */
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
