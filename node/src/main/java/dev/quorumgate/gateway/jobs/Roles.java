package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.TreeCursor;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.select.HostName;
import java.util.ArrayList;
import java.util.List;

/**
 * A hash for each group in a leaf, which is the same for hosts that do the same work. A failed pod is compared with all others of its job, and
 * to parse their names for each page and scrape takes too long.
 */
record Roles(List<Long> hashes) {
    static Long of(HostName host) {
        return Hash64.mix(Hash64.of(host.role().encoded()), Hash64.of(host.cronJob()));
    }

    /** Returns the role of a group, which need not be stored. */
    static Long of(GroupingKey key, TreeCursor<GroupingKey, ?> stored) {
        return stored.seek(key) == null
                ? of(HostName.of(key))
                : stored.in(leaf -> leaf.derived(Roles.class, Roles::in).hashes);
    }

    private static Roles in(Leaf<GroupingKey, ?> leaf) {
        List<Long> hashes = new ArrayList<>(leaf.size());
        for (int i = 0; i < leaf.size(); i++) {
            Long hash = of(HostName.of(leaf.key(i)));
            hashes.add(
                    i > 0 && hash.equals(hashes.get(i - 1)) ? hashes.get(i - 1) : hash); // neighbors share one object
        }
        return new Roles(hashes);
    }
}
