package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.state.view.StateView;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The state after applying a log entry. Immutable, so a snapshot can be written from it while later entries are
 * applied.
 *
 * @param term the term of the last applied entry
 * @param logBytes the total size of the entries applied since a snapshot was last loaded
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
