package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Lazily computes the hash of each group in a state view, in key order. */
final class GroupDigests implements Iterator<GroupDigest> {
    private final StateView view;
    private final Iterator<Leaf<GroupingKey, Group>> leaves;
    private @Nullable Leaf<GroupingKey, Group> leaf;
    private int nextIndex;

    GroupDigests(StateView view) {
        this.view = view;
        this.leaves = view.byKey().iterator();
    }

    @Override
    public boolean hasNext() {
        while ((leaf == null || nextIndex == leaf.size()) && leaves.hasNext()) {
            leaf = leaves.next();
            nextIndex = 0;
        }
        return leaf != null && nextIndex < leaf.size();
    }

    @Override
    public GroupDigest next() {
        if (!hasNext() || leaf == null) {
            throw new NoSuchElementException();
        }
        GroupingKey key = leaf.key(nextIndex++);
        return new GroupDigest(key.encoded(), view.groupDigest(key));
    }
}
