package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import java.util.Comparator;
import java.util.Optional;

/**
 * All groups as of one log entry: the view. It is immutable and shares structure with the views before and after it. Readers may
 * keep it as long as they like.
 *
 * <p>Groups are stored by key, with their families. An index has the keys for each family name, because scrapes are sorted by name. A push
 * that only has new values does not change the index.
 */
public final class StateView {
    /** The view before the first log entry. */
    public static final StateView EMPTY = new StateView(
            new Position(-1, 0, 0, 0),
            0,
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(CodePointOrder.INSTANCE),
            LabelNameSets.EMPTY,
            History.EMPTY,
            ActiveRules.NONE,
            Backlog.NOT_KEPT,
            0);

    /**
     * The place of a view in the history.
     *
     * @param appliedIndex index of the last applied log entry; -1 before the first one
     * @param sequence number of commands since the cluster began; each push of a group of pushes counts
     * @param timeNanos latest time of an entry, in Unix nanoseconds
     * @param stateHash hash of everything that is stored
     */
    public record Position(long appliedIndex, long sequence, long timeNanos, long stateHash) {
        /**
         * Returns the hash that replicas compare. If two of them have different hashes at the same applied index, they have
         * diverged. The sequence and the time are included, because later results depend on them.
         */
        public long comparableHash() {
            return Hash64.mix(Hash64.mix(stateHash, sequence), timeNanos);
        }
    }

    private final Position position;
    private final long seriesCount;
    private final SortedTree<GroupingKey, Group> byKey;
    private final SortedTree<String, FamilyIndexEntry> byName;
    private final LabelNameSets labelNameSets;
    private final History history;
    private final ActiveRules rules;
    private final Backlog backlog;
    private final int storedFormat;

    /** @param storedFormat see {@link #storedFormat} */
    public StateView(
            Position position,
            long seriesCount,
            SortedTree<GroupingKey, Group> byKey,
            SortedTree<String, FamilyIndexEntry> byName,
            LabelNameSets labelNameSets,
            History history,
            ActiveRules rules,
            Backlog backlog,
            int storedFormat) {
        this.position = position;
        this.seriesCount = seriesCount;
        this.byKey = byKey;
        this.byName = byName;
        this.labelNameSets = labelNameSets;
        this.history = history;
        this.rules = rules;
        this.backlog = backlog;
        this.storedFormat = storedFormat;
    }

    public Position position() {
        return position;
    }

    /**
     * Returns the number of metrics in all groups, including withheld ones and the two times of each group. A histogram counts as
     * one.
     */
    public long seriesCount() {
        return seriesCount;
    }

    /** Returns the number of pushed metrics, as users see it. */
    public long pushedSeriesCount() {
        return pushedSeries(seriesCount, byKey.size());
    }

    /** Returns the number of pushed metrics, from a number that includes the two times of each group. */
    public static long pushedSeries(long series, long groups) {
        return series - TimeFamilies.EACH * groups;
    }

    /** Returns all groups, in the order of their keys. */
    public SortedTree<GroupingKey, Group> byKey() {
        return byKey;
    }

    /** Returns the index of all family names, including those of {@link TimeFamilies}. */
    public SortedTree<String, FamilyIndexEntry> byName() {
        return byName;
    }

    /** Returns the number of stored families that are not exposed, because they contradict earlier ones. Looks at each name. */
    public long withheldCount() {
        long withheld = 0;
        for (Leaf<String, FamilyIndexEntry> leaf : byName) {
            for (int i = 0; i < leaf.size(); i++) {
                withheld += leaf.value(i).withheldCount();
            }
        }
        return withheld;
    }

    /** Returns the {@link #format} if it is part of the state, which is from {@link LogFormat#FITTING_KEYS} on; otherwise 0. */
    public int storedFormat() {
        return storedFormat;
    }

    /** Returns the highest {@link LogFormat} of the applied entries. For the older formats, that is as far as the content shows it. */
    public int format() {
        if (storedFormat != 0) {
            return storedFormat;
        }
        if (backlog.isKept()) {
            return LogFormat.BOUNDED_WORK;
        }
        if (rules.version() > 0) {
            return LogFormat.RULES;
        }
        return history.isEmpty() ? LogFormat.READ_BY_ALL : LogFormat.HISTORY;
    }

    public History history() {
        return history;
    }

    public ActiveRules rules() {
        return rules;
    }

    public Backlog backlog() {
        return backlog;
    }

    /** Returns the part of this view for which a client has a right. It is only for reading: commands must not be applied to it. */
    public StateView permitted(Permissions client, Permission permission) {
        return client.mayAll(permission) ? this : FilteredView.of(this, key -> client.may(permission, key));
    }

    /** Returns whether this is a {@linkplain #permitted part} of a view. Then {@link #byName} also has keys that {@link #byKey} lacks. */
    public boolean isPartial() {
        FamilyIndexEntry ofEachGroup = byName.get(TimeFamilies.PUSH_TIME.name());
        return ofEachGroup != null && ofEachGroup.holders().get(0).byKey().size() > byKey.size();
    }

    /** Returns whether the job has a group. */
    public boolean hasJob(String job) {
        return hasJob(byKey, job);
    }

    public static boolean hasJob(SortedTree<GroupingKey, ?> groups, String job) {
        GroupingKey first = groups.ceilingKey(GroupingKey.ofJob(job));
        return first != null && first.job().equals(job);
    }

    public LabelNameSets labelNameSets() {
        return labelNameSets;
    }

    /** Returns the family of a group with this name. */
    public Optional<GroupFamily> family(GroupingKey key, String name) {
        return Optional.ofNullable(byKey.get(key)).map(group -> group.family(name));
    }

    /** Returns whether the family of a group is not exposed, because another group has had equal series for longer. */
    public boolean isWithheld(GroupingKey key, String name) {
        return isWithheld(byName, key, name);
    }

    public static boolean isWithheld(SortedTree<String, FamilyIndexEntry> byName, GroupingKey key, String name) {
        FamilyIndexEntry named = byName.get(name);
        return named != null && named.earlierDuplicates(key) > 0;
    }

    /**
     * Returns a hash of everything that is stored for one group, or 0 if there is none. Nodes with the same data return the same
     * hash.
     */
    public long digest(GroupingKey key) {
        Group group = byKey.get(key);
        if (group == null) {
            return 0;
        }
        long digest = group.hash();
        for (GroupFamily held : group.families().all()) {
            digest = Hash64.mix(digest, held.hash(key));
        }
        return digest;
    }

    /** Returns the view for the time in which a node loads another one. It is empty and before the first log entry, but keeps the access rules. */
    public StateView unloaded() {
        return new StateView(
                EMPTY.position,
                0,
                EMPTY.byKey,
                EMPTY.byName,
                EMPTY.labelNameSets,
                EMPTY.history,
                rules,
                EMPTY.backlog,
                0);
    }

    /** Returns whether this view has the result of a log entry. */
    public boolean isLoaded() {
        return position.appliedIndex >= 0;
    }

    /** Returns the same groups at a later index, for log entries that only concern Raft. */
    public StateView at(long appliedIndex) {
        return new StateView(
                new Position(appliedIndex, position.sequence, position.timeNanos, position.stateHash),
                seriesCount,
                byKey,
                byName,
                labelNameSets,
                history,
                rules,
                backlog,
                storedFormat);
    }
}
