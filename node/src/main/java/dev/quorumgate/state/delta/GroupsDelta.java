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
 * The mutable working copy of the groups, from which the next {@link StateView} is built. Each write replaces
 * references to immutable trees, and updates all derived data: the state hash, the counts and the name index. Not
 * thread-safe.
 */
public final class GroupsDelta {
    private static final long GROUP_STEPS = 20;
    private static final long NEW_GROUP_STEPS = 35;
    private static final long FAMILY_STEPS = 4;

    /** The work per byte of a group's run history, which is hashed in small chunks before and after each change. */
    private static final long RUNS_HASHED = 4;

    private final EntryFormat format;
    private final EntryWorkMeter work;
    private final SelectorMatcher matching;
    private final LabelSubsetCache containedSets = new LabelSubsetCache(this::labelNameSets);
    private final NameIndexDelta names;
    private SortedTree<GroupingKey, Group> byKey;
    private LabelNameSets labelNameSets;

    /** The tree path of the last group lookup, used as a hint because a push looks up its group several times. */
    private @Nullable TreePath<GroupingKey, ?> lastGroup;

    /** The state hash, excluding the changes to {@link #names}. */
    private long stateHash;

    private long seriesCount;
    private ActiveRules rules;
    private Backlog backlog;

    /** A snapshot of the working copy, to which {@link #restore} rolls back. */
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

    /** Returns an error message if the key is too long to match against the patterns of the active or pending rules. */
    public Optional<String> tooLong(GroupingKey key) {
        return rules.document()
                .tooLong(key)
                .or(() -> backlog.rules().flatMap(next -> next.document().tooLong(key)));
    }

    /** Counts a group's pushed series, and charges the work of visiting each family. */
    public long seriesOf(Group group) {
        work.spendExcused(1 + group.families().size() / 2, 0);
        return group.families().seriesCount();
    }

    /** Returns the value of {@link GroupFamily#renewedNanos} for a family that is pushed now. */
    public long renewal() {
        return format.expiresSeries() ? rules.renewal() : 0;
    }

    /** Returns the group's family with the given name, or null if the group or the family does not exist. */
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

    /** Returns the group's family with the given name, and throws if it does not exist. */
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

    /**
     * Returns the key under which a group is stored: the given key, unless the group was {@linkplain #rename renamed}.
     */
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

    /**
     * Returns the group under {@code key} that is to receive series from {@code source}. If that group was never
     * pushed, the result inherits the source's timestamps.
     */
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

    /** Rolls back to the savepoint, and lifts the legacy limit on series comparisons. */
    public void restore(Savepoint savepoint) {
        names.restore(savepoint.names);
        byKey = savepoint.byKey;
        labelNameSets = savepoint.labelNameSets;
        stateHash = savepoint.stateHash;
        seriesCount = savepoint.seriesCount;
        rules = savepoint.rules;
        backlog = savepoint.backlog;
    }

    /**
     * Returns an error message if the group or series count has grown since the savepoint and exceeds its limit, or
     * null otherwise.
     */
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
     * Adds or replaces a group, and updates its families.
     *
     * @param group the group, still with its families from before the change
     * @param written the families to add or replace, sorted by name; their {@link GroupFamily#heldSince} is ignored
     * @param removed the sorted names of the families to remove, none of which is in {@code written}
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
        // Stop at the comparison limit, because the caller then rolls back the whole write.
        for (int i = 0; i < old.length && !names.isTooMuchToCompare(); i++) {
            account(key, old[i], next.get(i));
            names.put(key, old[i], next.get(i), sequence);
        }
        countForLimits(key, 0, seriesCount - seriesBefore);
    }

    /**
     * Returns the form in which {@code written} is stored when it replaces {@code old}. Equal metadata shares one
     * instance.
     */
    private GroupFamily successor(@Nullable GroupFamily old, GroupFamily written, long sequence) {
        FamilyMetadata pushed = written.metadata();
        if (old == null || old.metadata().type() != pushed.type()) {
            return written.with(names.shared(pushed), sequence);
        }
        return written.with(old.metadata().equals(pushed) ? old.metadata() : names.shared(pushed), old.heldSince());
    }

    /** Sets a group's last failure. A missing group is created without families. */
    public void fail(GroupingKey key, Group.Failure failure, long sequence) {
        Group old = groupOrEmpty(key, sequence);
        // A failure renews the TTL of a group that only records failures, but must not keep old metrics from expiring.
        long renewal = old.wasPushed() ? old.renewedNanos() : rules.renewal();
        putGroup(old.toBuilder().failure(failure).renewed(renewal).build());
    }

    /** Records that a stored group contains totals from OTLP exports. */
    public void markExported(Group group) {
        if (!group.hasExports()) {
            putGroup(group.toBuilder().hasExports(true).build());
        }
    }

    public void setRuns(Group group, RunHistory runs) {
        if (!runs.equals(group.runs())) {
            putGroup(group.toBuilder().runs(runs).build());
        }
    }

    /**
     * Adds or replaces a group, including its push time and failure time series. The caller accounts for the pushed
     * families.
     */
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

    /**
     * Removes {@code instance=""} from a group's key, which does not change scrape output. The new key must be unused.
     */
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

    /** Marks a group as expired, which removes its families but keeps its push and failure times. */
    public void expire(Group group, long renewedNanos) {
        removeFamilies(group);
        // Clear the sources, because an undo treats a recorded source as evidence of a later PUT.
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

    /** Removes all groups without visiting them: the empty trees already exist, and their hash is 0. */
    public void clear() {
        byKey = StateView.EMPTY.byKey();
        names.clear();
        labelNameSets = StateView.EMPTY.labelNameSets();
        stateHash = StateView.EMPTY.position().stateHash();
        seriesCount = 0;
        rules = rules.with(ActiveRules.noUsage(rules.document()));
    }

    /**
     * Loads a persisted group with its families, which must be sorted. Their name index entries must already be loaded.
     */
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

    /** Updates the usage counters for the limits of the active and pending rules. */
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

    /** Returns the aggregation settings for pushes to the key, or empty if pushes replace the stored values. */
    public Optional<Aggregation> aggregationOf(GroupingKey key) {
        return rules().document().aggregationOf(key, matching());
    }

    /**
     * Returns the aggregation settings that produced a group's totals, through a rule or OTLP exports, or empty if the
     * group holds no totals.
     */
    public Optional<Aggregation> aggregationOfTotals(GroupingKey key) {
        return aggregationOf(key)
                .or(() -> Optional.ofNullable(group(presentKey(key)))
                        .filter(Group::hasExports)
                        .map(any -> Aggregation.DEFAULT));
    }
}
