package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.state.view.StateView;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The state after a log entry. It is immutable, so a snapshot can be written from it while later entries are applied.
 *
 * @param term the term of that entry
 * @param logBytes the size of the entries that were applied since a snapshot was loaded
 */
public record AppliedState(StateView view, long term, long logBytes) {
    public static final AppliedState EMPTY = new AppliedState(StateView.EMPTY, 0, 0);

    public long index() {
        return view.position().appliedIndex();
    }

    public TermIndex termIndex() {
        return TermIndex.valueOf(term, index());
    }
}
