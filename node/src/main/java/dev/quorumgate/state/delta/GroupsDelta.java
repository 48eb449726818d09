package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.LabelNameSets;
import dev.quorumgate.state.view.LabelSubsetCache;
import dev.quorumgate.state.view.MeteredSelectorMatcher;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The next view while it is being built. It has references to immutable trees, which each write replaces, and updates all derived data: the
 * hash, the counts and the index of names. For one thread.
 */
public final class GroupsDelta {
    private static final long GROUP_STEPS = 20;
    private static final long NEW_GROUP_STEPS = 35;
    private static final long FAMILY_STEPS = 4;

    /** The runs of a group are hashed before and after a change, in small pieces. */
    private static final long RUNS_HASHED = 4;

    private final EntryFormat format;
    private final EntryWorkMeter work;
    private final SelectorMatcher matching;
    private final LabelSubsetCache containedSets = new LabelSubsetCache(this::labelNameSets);
    private final NameIndexDelta names;
    private SortedTree<GroupingKey, Group> byKey;
    private LabelNameSets labelNameSets;

    /** The result of the latest search, as a hint for the next one. A push looks up its group several times. */
    private @Nullable TreePath<GroupingKey, ?> lastGroup;

    /** Without the changes to {@link #names}. */
    private long stateHash;

    private long seriesCount;
    private ActiveRules rules;
    private Backlog backlog;

    /** Everything that {@link #restore} restores. */
    public record Savepoint(
            SortedTree<GroupingKey, Group> byKey,
            NameIndexDelta.Savepoint names,
            LabelNameSets labelNameSets,
            long stateHash,
            long seriesCount,
            ActiveRules rules,
            Backlog backlog) {}

    public GroupsDelta(StateView base, EntryFormat format) {
        this.format = format;
        this.work = new EntryWorkMeter(format.boundsWork(), format.workAllowance());
        this.matching = new MeteredSelectorMatcher(work);
        this.backlog = format.boundsWork() && !base.backlog().isKept() ? Backlog.EMPTY : base.backlog();
        this.byKey = base.byKey();
        this.labelNameSets = base.labelNameSets();
        this.stateHash = base.position().stateHash()
                - base.history().hash()
                - base.rules().hash()
                - base.backlog().hash()
                - base.storedFormat();
        this.rules = base.rules();
        this.seriesCount = base.seriesCount();
        this.names = new NameIndexDelta(this, base.byName());
    }

    public EntryFormat format() {
        return format;
    }

    public EntryWorkMeter work() {
        return work;
    }

    public SelectorMatcher matching() {
        return matching;
    }

    LabelSubsetCache containedSets() {
        return containedSets;
    }

    public Backlog backlog() {
        return backlog;
    }

    public void setBacklog(Backlog next) {
        backlog = next;
    }

    public NameIndexDelta names() {
        return names;
    }

    LabelNameSets labelNameSets() {
        return labelNameSets;
    }

    public SortedTree<GroupingKey, Group> byKey() {
        return byKey;
    }

    public ActiveRules rules() {
        return rules;
    }

    public void setRules(ActiveRules next) {
        rules = next;
    }

    /** Returns why a key is too long for the patterns of the rules, or of those that are being counted. */
    public Optional<String> tooLong(GroupingKey key) {
        return rules.document()
                .tooLong(key)
                .or(() -> backlog.rules().flatMap(next -> next.document().tooLong(key)));
    }

    /** Returns the number of pushed series of a group, which needs a look at each family. */
    public long seriesOf(Group group) {
        work.spendExcused(1 + group.families().size() / 2, 0);
        return group.families().seriesCount();
    }

    /** Returns the value of {@link GroupFamily#renewedNanos} for a family that is pushed now. */
    public long renewal() {
        return format.expiresSeries() ? rules.renewal() : 0;
    }

    /** Returns the family of a group; null if there is none. */
    public @Nullable GroupFamily family(GroupingKey key, String name) {
        Group group = group(key);
        return group == null ? null : group.families().get(name);
    }

    public void advanceExpiryClock(long nanos) {
        rules = rules.later(nanos);
    }

    private static int count(@Nullable Group group) {
        return group == null || group.isExpired() ? 0 : 1;
    }

    /** Returns a family that the group must have. */
    GroupFamily held(GroupingKey key, String name) {
        Group group = byKey.get(key);
        GroupFamily held = group == null ? null : group.family(name);
        if (held == null) {
            throw new IllegalStateException("group " + key + " does not hold '" + name + "'");
        }
        return held;
    }

    public @Nullable Group group(GroupingKey key) {
        return groupSlot(key).value();
    }

    /** Returns the key under which a group is stored. That is the given one, unless the group was {@linkplain #rename renamed}. */
    public GroupingKey presentKey(GroupingKey key) {
        if (!key.labels().contains(GroupingKey.NO_INSTANCE) || group(key) != null) {
            return key;
        }
        Group twin = group(key.without(GroupingKey.NO_INSTANCE));
        return twin != null && twin.isRenamed() ? twin.key() : key;
    }

    /** Returns the stored group, or an empty one that the command with this sequence number would create. */
    public Group groupOrEmpty(GroupingKey key, long sequence) {
        Group group = group(key);
        return group == null ? Group.empty(key, sequence) : group;
    }

    /** Returns the group with this key, to which series of {@code source} are about to move. Unless it was pushed, it takes over the times. */
    public Group heirOf(Group source, GroupingKey key, long sequence) {
        Group present = group(key);
        return present != null && present.wasPushed()
                ? present
                : groupOrEmpty(key, sequence).toBuilder()
                        .pushed(sequence, source.pushTimeNanos())
                        .failure(present == null ? source.failure() : present.failure())
                        .sources(RecentPushers.NONE)
                        .renewed(source.renewedNanos())
                        .hasExports(source.hasExports())
                        .build();
    }

    private TreePath<GroupingKey, Group> groupSlot(GroupingKey key) {
        TreePath<GroupingKey, Group> slot = byKey.slotNear(key, lastGroup);
        lastGroup = slot;
        return slot;
    }

    public StateView view(long appliedIndex, long sequence, long timeNanos, History history, int storedFormat) {
        long hash = stateHash + names.hashChange() + history.hash() + rules.hash() + backlog.hash() + storedFormat;
        return new StateView(
                new StateView.Position(appliedIndex, sequence, timeNanos, hash),
                seriesCount,
                byKey,
                names.byName(),
                labelNameSets,
                history,
                rules,
                backlog,
                storedFormat);
    }

    public Savepoint savepoint() {
        return new Savepoint(byKey, names.savepoint(), labelNameSets, stateHash, seriesCount, rules, backlog);
    }

    /** Returns to the savepoint, and removes the limit on comparisons. */
    public void restore(Savepoint savepoint) {
        names.restore(savepoint.names);
        byKey = savepoint.byKey;
        labelNameSets = savepoint.labelNameSets;
        stateHash = savepoint.stateHash;
        seriesCount = savepoint.seriesCount;
        rules = savepoint.rules;
        backlog = savepoint.backlog;
    }

    /** Describes the number that has grown beyond a limit since {@code before}; null if there is none. */
    @Nullable
    String excess(Savepoint before, StoreLimits limits) {
        if (byKey.size() > limits.groups() && byKey.size() > before.byKey.size()) {
            return "the limit of stored groups is reached: there are " + before.byKey.size() + ", the limit is "
                    + limits.groups() + " (--limit.groups); delete groups that are not needed, or raise it";
        }
        if (seriesCount > limits.series() && seriesCount > before.seriesCount) {
            return "the limit of stored series is reached: there are " + before.seriesCount + ", there would be "
                    + seriesCount + ", the limit is " + limits.series()
                    + " (--limit.series; it counts the two time series of each group); push fewer series, delete groups"
                    + " that are not needed, or raise it";
        }
        return null;
    }

    /**
     * Adds or replaces a group, and changes its families.
     *
     * @param group has the families from before the change
     * @param written sorted families that take the place of those with their names; their {@link GroupFamily#heldSince} is ignored
     * @param removed sorted names of other families of the group
     */
    public void write(Group group, List<GroupFamily> written, List<String> removed, long sequence) {
        GroupingKey key = group.key();
        long seriesBefore = seriesCount + (group(key) == null ? TimeFamilies.EACH : 0);
        work.spendExcused(
                FAMILY_STEPS * (written.size() + removed.size()),
                group.families().workToUnpack());
        @Nullable GroupFamily[] old = new GroupFamily[written.size()];
        List<GroupFamily> next = new ArrayList<>(written.size());
        for (int i = 0; i < old.length; i++) {
            old[i] = group.families().get(written.get(i).name());
            next.add(successor(old[i], written.get(i), sequence));
        }
        putGroup(group.with(group.families().with(next, removed)));
        for (String name : removed) {
            removeFamily(key, Objects.requireNonNull(group.families().get(name)));
        }
        // Beyond the limit, everything is taken back.
        for (int i = 0; i < old.length && !names.isTooMuchToCompare(); i++) {
            account(key, old[i], next.get(i));
            names.put(key, old[i], next.get(i), sequence);
        }
        countForLimits(key, 0, seriesCount - seriesBefore);
    }

    /** Returns {@code written} as it is stored in place of {@code old}. Equal metadata is stored once. */
    private GroupFamily successor(@Nullable GroupFamily old, GroupFamily written, long sequence) {
        FamilyMetadata pushed = written.metadata();
        if (old == null || old.metadata().type() != pushed.type()) {
            return written.with(names.shared(pushed), sequence);
        }
        return written.with(old.metadata().equals(pushed) ? old.metadata() : names.shared(pushed), old.heldSince());
    }

    /** Sets the last failure of a group. If there is no such group, it is created without families. */
    public void fail(GroupingKey key, Group.Failure failure, long sequence) {
        Group old = groupOrEmpty(key, sequence);
        // Failures keep their own record from expiring, but not old metrics.
        long renewal = old.wasPushed() ? old.renewedNanos() : rules.renewal();
        putGroup(old.toBuilder().failure(failure).renewed(renewal).build());
    }

    /** Records that a stored group has totals of exports. */
    public void markExported(Group group) {
        if (!group.hasExports()) {
            putGroup(group.toBuilder().hasExports(true).build());
        }
    }

    /** Replaces the runs of a stored group. */
    public void setRuns(Group group, RunHistory runs) {
        if (!runs.equals(group.runs())) {
            putGroup(group.toBuilder().runs(runs).build());
        }
    }

    /** Adds or replaces a group with its two times. The caller accounts for its families. */
    private void putGroup(Group group) {
        GroupingKey key = group.key();
        TreePath<GroupingKey, Group> slot = groupSlot(key);
        Group old = slot.value();
        spendOnGroup(key, old == null);
        work.spendExcused(
                0, group.runs().isEmpty() ? 0 : RUNS_HASHED * group.runs().bytes());
        if (old == null) {
            labelNameSets = labelNameSets.with(key, byKey);
            seriesCount += TimeFamilies.EACH;
        } else {
            stateHash -= old.hash();
        }
        stateHash += group.hash();
        countForLimits(key, count(group) - count(old), 0);
        byKey = slot.with(group);
        if (old == null || old.pushTimeNanos() != group.pushTimeNanos()) {
            putTime(TimeFamilies.PUSH_TIME, old, group);
        }
        if (old == null || old.failure().timeNanos() != group.failure().timeNanos()) {
            putTime(TimeFamilies.FAILURE_TIME, old, group);
        }
    }

    private void putTime(FamilyMetadata time, @Nullable Group old, Group group) {
        if (old == null || !names.exposes(group.key(), time)) {
            GroupFamily before = old == null ? null : old.family(time.name());
            names.put(group.key(), before, held(group.key(), time.name()), group.since());
        }
    }

    /** Removes {@code instance=""} from the key of a group. The new key must be free. No scrape changes. */
    public void rename(Group group) {
        GroupingKey from = group.key();
        GroupingKey to = from.without(GroupingKey.NO_INSTANCE);
        Group renamed = group.toBuilder().key(to).build();
        spendOnGroup(from, true);
        for (GroupFamily held : group.families().all()) {
            account(from, held, null);
            account(to, null, held);
            names.rename(from, to, held.metadata());
        }
        names.rename(from, to, TimeFamilies.PUSH_TIME);
        names.rename(from, to, TimeFamilies.FAILURE_TIME);
        stateHash += renamed.hash() - group.hash();
        long series = seriesOf(group);
        countForLimits(from, -count(group), -series);
        countForLimits(to, count(group), series);
        SortedTree<GroupingKey, Group> others = byKey.without(from);
        labelNameSets = labelNameSets.without(from, others).with(to, others);
        byKey = others.with(to, renamed);
    }

    /** Removes the families of a group, and keeps its times. */
    public void expire(Group group, long renewedNanos) {
        removeFamilies(group);
        // An undo takes a source for the sign of a PUT that came later.
        RecentPushers sources = format.mergesOnUndo() ? RecentPushers.NONE : group.sources();
        putGroup(group.toBuilder()
                .expired()
                .sources(sources)
                .renewed(renewedNanos)
                .build());
    }

    public void remove(Group group) {
        GroupingKey key = group.key();
        spendOnGroup(key, true);
        removeFamilies(group);
        names.remove(key, held(key, TimeFamilies.PUSH_TIME.name()));
        names.remove(key, held(key, TimeFamilies.FAILURE_TIME.name()));
        seriesCount -= TimeFamilies.EACH;
        stateHash -= group.hash();
        countForLimits(key, -count(group), 0);
        byKey = byKey.without(key);
        labelNameSets = labelNameSets.without(key, byKey);
    }

    private void removeFamilies(Group group) {
        work.spendExcused(
                FAMILY_STEPS * group.families().size(), group.families().workToUnpack());
        group.families().all().forEach(held -> removeFamily(group.key(), held));
        countForLimits(group.key(), 0, -group.families().seriesCount());
    }

    private void removeFamily(GroupingKey key, GroupFamily old) {
        account(key, old, null);
        names.remove(key, old);
    }

    /** Removes everything, at no cost: the empty trees exist already, and the hash of nothing is 0. */
    public void clear() {
        byKey = StateView.EMPTY.byKey();
        names.clear();
        labelNameSets = StateView.EMPTY.labelNameSets();
        stateHash = StateView.EMPTY.position().stateHash();
        seriesCount = 0;
        rules = rules.with(ActiveRules.noUsage(rules.document()));
    }

    /** Restores a stored group with these sorted families, after their names. */
    public void restoreGroup(Group group, List<GroupFamily> stored) {
        List<GroupFamily> families = stored.stream()
                .map(held -> held.with(names.shared(held.metadata()), held.heldSince()))
                .toList();
        putGroup(group.with(GroupFamilies.of(families)));
        for (GroupFamily held : families) {
            account(group.key(), null, held);
            names.restoreFamily(group.key(), held);
        }
    }

    /** Updates the hash and the number of series for a family that is added, replaced or removed. */
    private void account(GroupingKey key, @Nullable GroupFamily old, @Nullable GroupFamily next) {
        long series = (next == null ? 0 : next.metricCount()) - (old == null ? 0L : old.metricCount());
        stateHash += (next == null ? 0 : next.hash(key)) - (old == null ? 0 : old.hash(key));
        seriesCount += series;
    }

    /** Updates the usage of the limits in the rules, also in those that are being counted. */
    private void countForLimits(GroupingKey key, long groups, long series) {
        if (groups != 0 || series != 0) {
            ActiveRules.Usage change = new ActiveRules.Usage(groups, series);
            rules = rules.counting(key, change, matching);
            backlog.rules().ifPresent(next -> backlog = backlog.with(next.counting(key, change, matching)));
        }
    }

    private void spendOnGroup(GroupingKey key, boolean comesOrGoes) {
        work.spendExcused(
                GROUP_STEPS + (comesOrGoes ? NEW_GROUP_STEPS + 2L * key.labels().size() : 0), key.encoded().length);
    }

    /** Returns how pushes with this key are added up; empty if they replace each other. */
    public Optional<Aggregation> aggregationOf(GroupingKey key) {
        return rules().document().aggregationOf(key, matching());
    }

    /** Returns how the stored values of a group were added up, by a rule or by exports; empty if they are no totals. */
    public Optional<Aggregation> aggregationOfTotals(GroupingKey key) {
        return aggregationOf(key)
                .or(() -> Optional.ofNullable(group(presentKey(key)))
                        .filter(Group::hasExports)
                        .map(any -> Aggregation.DEFAULT));
    }
}
