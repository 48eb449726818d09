package dev.quorumgate.state.delta;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.EntryWorkLimiter;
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
import java.util.stream.Stream;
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
    private static final long RUN_HASH_WORK_PER_BYTE = 4;

    private final EntryFormat format;
    private final EntryWorkLimiter work;
    private final SelectorMatcher matcher;
    private final LabelSubsetCache labelSubsets = new LabelSubsetCache(this::labelNameSets);
    private final NameIndexDelta nameIndex;
    private SortedTree<GroupingKey, Group> byKey;
    private LabelNameSets labelNameSets;

    /** The tree path of the last group lookup, used as a hint because a push looks up its group several times. */
    private @Nullable TreePath<GroupingKey, ?> lastGroupPath;

    /** The state hash, excluding the changes to {@link #nameIndex}. */
    private long stateHash;

    private long seriesCount;
    private ActiveRules rules;
    private Backlog backlog;

    /** A snapshot of the working copy, to which {@link #rollBackTo} rolls back. */
    public record Savepoint(
            SortedTree<GroupingKey, Group> byKey,
            NameIndexDelta.Savepoint nameIndex,
            LabelNameSets labelNameSets,
            long stateHash,
            long seriesCount,
            ActiveRules rules,
            Backlog backlog) {}

    public GroupsDelta(StateView base, EntryFormat format) {
        this.format = format;
        this.work = new EntryWorkLimiter(format.enforcesWorkLimits(), format.workAllowance());
        this.matcher = new MeteredSelectorMatcher(work, format.indexesRules());
        this.backlog = format.enforcesWorkLimits() && !base.backlog().isEnabled() ? Backlog.EMPTY : base.backlog();
        this.byKey = base.byKey();
        this.labelNameSets = base.labelNameSets();
        this.stateHash = base.position().stateHash()
                - base.history().hash()
                - base.rules().hash()
                - base.backlog().hash()
                - base.storedFormat();
        this.rules = base.rules();
        this.seriesCount = base.seriesCount();
        this.nameIndex = new NameIndexDelta(this, base.byName());
    }

    public EntryFormat format() {
        return format;
    }

    public EntryWorkLimiter workMeter() {
        return work;
    }

    public SelectorMatcher matcher() {
        return matcher;
    }

    LabelSubsetCache labelSubsets() {
        return labelSubsets;
    }

    public Backlog backlog() {
        return backlog;
    }

    public void setBacklog(Backlog next) {
        backlog = next;
    }

    public NameIndexDelta nameIndex() {
        return nameIndex;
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
    public Optional<Reason> checkKeyLength(GroupingKey key) {
        return rules.document()
                .checkKeyLength(key)
                .or(() -> backlog.rules().flatMap(next -> next.document().checkKeyLength(key)));
    }

    /** Counts a group's pushed series, and charges the work of visiting each family. */
    public long countSeries(Group group) {
        work.spendExempt(1 + group.families().size() / 2, 0);
        return group.families().seriesCount();
    }

    /** Returns the value of {@link GroupFamily#renewedNanos} for a family that is pushed now. */
    public long renewalNanos() {
        return format.supportsSeriesExpiry() ? rules.renewalTimeNanos() : 0;
    }

    /** Returns the group's family with the given name, or null if the group or the family does not exist. */
    public @Nullable GroupFamily family(GroupingKey key, String name) {
        Group group = group(key);
        return group == null ? null : group.families().get(name);
    }

    public void advanceExpiryClock(long nanos) {
        rules = rules.advanceClock(nanos);
    }

    private static int countIfLive(@Nullable Group group) {
        return group == null || group.isExpired() ? 0 : 1;
    }

    /** Returns the group's family with the given name, and throws if it does not exist. */
    GroupFamily requireFamily(GroupingKey key, String name) {
        Group group = byKey.get(key);
        GroupFamily family = group == null ? null : group.family(name);
        if (family == null) {
            throw new IllegalStateException("group " + key + " does not hold '" + name + "'");
        }
        return family;
    }

    public @Nullable Group group(GroupingKey key) {
        return findGroupPath(key).value();
    }

    /**
     * Returns the key under which a group is stored: the given key, unless the group was
     * {@linkplain #removeEmptyInstanceLabel renamed}.
     */
    public GroupingKey resolveKey(GroupingKey key) {
        if (!key.labels().contains(GroupingKey.NO_INSTANCE) || group(key) != null) {
            return key;
        }
        Group renamed = group(key.withoutLabel(GroupingKey.NO_INSTANCE));
        return renamed != null && renamed.isRenamed() ? renamed.key() : key;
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
    public Group prepareMoveTarget(Group source, GroupingKey key, long sequence) {
        Group current = group(key);
        return current != null && current.wasPushed()
                ? current
                : groupOrEmpty(key, sequence).toBuilder()
                        .recordPush(sequence, source.pushTimeNanos())
                        .failure(current == null ? source.failure() : current.failure())
                        .sources(RecentPushers.NONE)
                        .renewedNanos(source.renewedNanos())
                        .hasExports(source.hasExports())
                        .build();
    }

    private TreePath<GroupingKey, Group> findGroupPath(GroupingKey key) {
        TreePath<GroupingKey, Group> slot = byKey.findPathNear(key, lastGroupPath);
        lastGroupPath = slot;
        return slot;
    }

    public StateView buildView(long appliedIndex, long sequence, long timeNanos, History history, int storedFormat) {
        long hash = stateHash + nameIndex.hashChange() + history.hash() + rules.hash() + backlog.hash() + storedFormat;
        return new StateView(
                new StateView.Position(appliedIndex, sequence, timeNanos, hash),
                seriesCount,
                byKey,
                nameIndex.byName(),
                labelNameSets,
                history,
                rules,
                backlog,
                storedFormat);
    }

    public Savepoint savepoint() {
        return new Savepoint(byKey, nameIndex.savepoint(), labelNameSets, stateHash, seriesCount, rules, backlog);
    }

    /** Rolls back to the savepoint, and lifts the legacy limit on series comparisons. */
    public void rollBackTo(Savepoint savepoint) {
        nameIndex.rollBackTo(savepoint.nameIndex);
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
    Reason checkLimits(Savepoint before, StoreLimits limits) {
        if (byKey.size() > limits.groups() && byKey.size() > before.byKey.size()) {
            return Reason.of(
                    "the limit of stored groups is reached: %sthe limit is %s (--limit.groups); delete groups that are not needed, or raise it",
                    aboutAllGroups("there are " + before.byKey.size() + ", "), limits.groups());
        }
        if (seriesCount > limits.series() && seriesCount > before.seriesCount) {
            return Reason.of(
                    "the limit of stored series is reached: %sthe limit is %s (--limit.series; it counts the two time series of each group); push fewer series, delete groups that are not needed, or raise it",
                    aboutAllGroups("there are " + before.seriesCount + ", there would be " + seriesCount + ", "),
                    limits.series());
        }
        return null;
    }

    private static Reason aboutAllGroups(String text) {
        return Reason.of(new Reason.Part(Reason.Audience.ALL_GROUPS, "", text, ""));
    }

    /**
     * Adds or replaces a group, and updates its families. A family that was exported stays so, because the written
     * values may derive from it.
     *
     * @param group the group, still with its families from before the change
     * @param written the families to add or replace, sorted by name; their {@link GroupFamily#createdSequence} is
     *     ignored
     * @param removed the sorted names of the families to remove, none of which is in {@code written}
     */
    public void write(Group group, List<GroupFamily> written, List<String> removed, long sequence) {
        write(group, written, removed, sequence, /* keepsOrigins= */ true);
    }

    /** Like {@link #write}, for pushed families that owe nothing to the families that they replace. */
    public void overwrite(Group group, List<GroupFamily> written, List<String> removed, long sequence) {
        write(group, written, removed, sequence, /* keepsOrigins= */ false);
    }

    private void write(
            Group group, List<GroupFamily> written, List<String> removed, long sequence, boolean keepsOrigins) {
        GroupingKey key = group.key();
        long seriesBefore = seriesCount + (group(key) == null ? PushTimeGauges.SERIES_PER_GROUP : 0);
        work.spendExempt(
                FAMILY_STEPS * (written.size() + removed.size()),
                group.families().workToUnpack());
        @Nullable GroupFamily[] old = new GroupFamily[written.size()];
        List<GroupFamily> next = new ArrayList<>(written.size());
        boolean hasExports = group.hasExports();
        for (int i = 0; i < old.length; i++) {
            old[i] = group.families().get(written.get(i).name());
            FamilyOrigin origin = resolveOrigin(keepsOrigins ? old[i] : null, written.get(i));
            next.add(toStoredFamily(old[i], written.get(i), sequence).with(origin));
            hasExports |= origin.isExport();
        }
        GroupFamilies families = group.families().with(next, removed);
        if (hasExports && losesExport(group, next, removed)) {
            work.spendExempt(families.size(), families.workToUnpack());
            hasExports = families.toList().stream()
                    .anyMatch(family -> family.origin().isExport());
        }
        putGroup(group.toBuilder().families(families).hasExports(hasExports).build());
        for (String name : removed) {
            removeFamily(key, Objects.requireNonNull(group.families().get(name)));
        }
        // Stop at the comparison limit, because the caller then rolls back the whole write.
        for (int i = 0; i < old.length && !nameIndex.isComparisonLimitExceeded(); i++) {
            updateHashAndSeriesCount(key, old[i], next.get(i));
            nameIndex.put(key, old[i], next.get(i), sequence);
        }
        updateRuleUsage(key, 0, seriesCount - seriesBefore);
    }

    /** Returns whether a write removes an exported family, or replaces it with a pushed one. */
    private static boolean losesExport(Group group, List<GroupFamily> written, List<String> removed) {
        return Stream.concat(
                        removed.stream(),
                        written.stream()
                                .filter(family -> !family.origin().isExport())
                                .map(GroupFamily::name))
                .flatMap(name -> Stream.ofNullable(group.families().get(name)))
                .anyMatch(family -> family.origin().isExport());
    }

    private FamilyOrigin resolveOrigin(@Nullable GroupFamily old, GroupFamily written) {
        if (!format.recordsFamilyOrigins()) {
            return FamilyOrigin.PUSH;
        }
        return old == null ? written.origin() : written.origin().combine(old.origin());
    }

    /** Replaces all families of a stored group with copies that differ only in their origins. Charges no work. */
    public void setOrigins(Group group, List<GroupFamily> families) {
        group.families().toList().forEach(old -> updateHashAndSeriesCount(group.key(), old, null));
        families.forEach(next -> updateHashAndSeriesCount(group.key(), null, next));
        byKey = byKey.with(group.key(), group.with(GroupFamilies.of(families)));
    }

    /**
     * Returns the form in which {@code written} is stored when it replaces {@code old}. Equal metadata shares one
     * instance.
     */
    private GroupFamily toStoredFamily(@Nullable GroupFamily old, GroupFamily written, long sequence) {
        FamilyMetadata pushed = written.metadata();
        if (old == null || old.metadata().type() != pushed.type()) {
            return written.with(nameIndex.internMetadata(pushed), sequence);
        }
        return written.with(
                old.metadata().equals(pushed) ? old.metadata() : nameIndex.internMetadata(pushed),
                old.createdSequence());
    }

    /** Sets a group's last failure. A missing group is created without families. */
    public void recordFailure(GroupingKey key, Group.Failure failure, long sequence) {
        Group old = groupOrEmpty(key, sequence);
        // A failure renews the TTL of a group that only records failures, but must not keep old metrics from expiring.
        long renewal = old.wasPushed() ? old.renewedNanos() : rules.renewalTimeNanos();
        putGroup(old.toBuilder()
                .failure(format().toStored(failure))
                .renewedNanos(renewal)
                .build());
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
        TreePath<GroupingKey, Group> slot = findGroupPath(key);
        Group old = slot.value();
        chargeGroupWork(key, old == null);
        work.spendExempt(
                0,
                group.runs().isEmpty()
                        ? 0
                        : RUN_HASH_WORK_PER_BYTE * group.runs().bytes());
        if (old == null) {
            labelNameSets = labelNameSets.with(key, byKey);
            seriesCount += PushTimeGauges.SERIES_PER_GROUP;
        } else {
            stateHash -= old.hash();
        }
        stateHash += group.hash();
        updateRuleUsage(key, countIfLive(group) - countIfLive(old), 0);
        byKey = slot.withValue(group);
        if (old == null || old.pushTimeNanos() != group.pushTimeNanos()) {
            indexTimeFamily(PushTimeGauges.PUSH_TIME, old, group);
        }
        if (old == null || old.failure().timeNanos() != group.failure().timeNanos()) {
            indexTimeFamily(PushTimeGauges.FAILURE_TIME, old, group);
        }
    }

    private void indexTimeFamily(FamilyMetadata timeFamily, @Nullable Group old, Group group) {
        if (old == null || !nameIndex.isExposedAs(group.key(), timeFamily)) {
            GroupFamily before = old == null ? null : old.family(timeFamily.name());
            nameIndex.put(group.key(), before, requireFamily(group.key(), timeFamily.name()), group.createdSequence());
        }
    }

    /**
     * Removes {@code instance=""} from a group's key, which does not change scrape output. The new key must be unused.
     */
    public void removeEmptyInstanceLabel(Group group) {
        GroupingKey from = group.key();
        GroupingKey to = from.withoutLabel(GroupingKey.NO_INSTANCE);
        Group renamed = group.toBuilder().key(to).build();
        chargeGroupWork(from, true);
        for (GroupFamily family : group.families().toList()) {
            updateHashAndSeriesCount(from, family, null);
            updateHashAndSeriesCount(to, null, family);
            nameIndex.renameGroup(from, to, family.metadata());
        }
        nameIndex.renameGroup(from, to, PushTimeGauges.PUSH_TIME);
        nameIndex.renameGroup(from, to, PushTimeGauges.FAILURE_TIME);
        stateHash += renamed.hash() - group.hash();
        long series = countSeries(group);
        updateRuleUsage(from, -countIfLive(group), -series);
        updateRuleUsage(to, countIfLive(group), series);
        SortedTree<GroupingKey, Group> others = byKey.without(from);
        labelNameSets = labelNameSets.without(from, others).with(to, others);
        byKey = others.with(to, renamed);
    }

    /** Marks a group as expired, which removes its families but keeps its push and failure times. */
    public void expire(Group group, long renewedNanos) {
        removeFamilies(group);
        // Clear the sources, because an undo treats a recorded source as evidence of a later PUT.
        RecentPushers sources = format.clearsPushersOnExpiry() ? RecentPushers.NONE : group.sources();
        putGroup(group.toBuilder()
                .markExpired()
                .sources(sources)
                .renewedNanos(renewedNanos)
                .build());
    }

    public void remove(Group group) {
        GroupingKey key = group.key();
        chargeGroupWork(key, true);
        removeFamilies(group);
        nameIndex.remove(key, requireFamily(key, PushTimeGauges.PUSH_TIME.name()));
        nameIndex.remove(key, requireFamily(key, PushTimeGauges.FAILURE_TIME.name()));
        seriesCount -= PushTimeGauges.SERIES_PER_GROUP;
        stateHash -= group.hash();
        updateRuleUsage(key, -countIfLive(group), 0);
        byKey = byKey.without(key);
        labelNameSets = labelNameSets.without(key, byKey);
    }

    private void removeFamilies(Group group) {
        work.spendExempt(
                FAMILY_STEPS * group.families().size(), group.families().workToUnpack());
        group.families().toList().forEach(family -> removeFamily(group.key(), family));
        updateRuleUsage(group.key(), 0, -group.families().seriesCount());
    }

    private void removeFamily(GroupingKey key, GroupFamily old) {
        updateHashAndSeriesCount(key, old, null);
        nameIndex.remove(key, old);
    }

    /** Removes all groups without visiting them: the empty trees already exist, and their hash is 0. */
    public void clear() {
        byKey = StateView.EMPTY.byKey();
        nameIndex.clear();
        labelNameSets = StateView.EMPTY.labelNameSets();
        stateHash = StateView.EMPTY.position().stateHash();
        seriesCount = 0;
        rules = rules.with(ActiveRules.zeroUsage(rules.document()));
    }

    /**
     * Loads a persisted group with its families, which must be sorted. Their name index entries must already be loaded.
     */
    public void loadGroup(Group group, List<GroupFamily> stored) {
        List<GroupFamily> families = stored.stream()
                .map(family -> family.with(nameIndex.internMetadata(family.metadata()), family.createdSequence()))
                .toList();
        putGroup(group.with(GroupFamilies.of(families)));
        for (GroupFamily family : families) {
            updateHashAndSeriesCount(group.key(), null, family);
            nameIndex.loadFamily(group.key(), family);
        }
    }

    /** Updates the hash and the number of series for a family that is added, replaced or removed. */
    private void updateHashAndSeriesCount(GroupingKey key, @Nullable GroupFamily old, @Nullable GroupFamily next) {
        long series = (next == null ? 0 : next.metricCount()) - (old == null ? 0L : old.metricCount());
        stateHash += (next == null ? 0 : next.hash(key)) - (old == null ? 0 : old.hash(key));
        seriesCount += series;
    }

    /** Updates the usage counters for the limits of the active and pending rules. */
    private void updateRuleUsage(GroupingKey key, long groups, long series) {
        if (groups != 0 || series != 0) {
            ActiveRules.Usage change = new ActiveRules.Usage(groups, series);
            rules = rules.withUsageChange(key, change, matcher);
            backlog.rules().ifPresent(next -> backlog = backlog.with(next.withUsageChange(key, change, matcher)));
        }
    }

    private void chargeGroupWork(GroupingKey key, boolean isAddedOrRemoved) {
        work.spendExempt(
                GROUP_STEPS
                        + (isAddedOrRemoved
                                ? NEW_GROUP_STEPS + 2L * key.labels().size()
                                : 0),
                key.encoded().length);
    }

    /** Returns the aggregation settings for pushes to the key, or empty if pushes replace the stored values. */
    public Optional<Aggregation> aggregationOf(GroupingKey key) {
        return rules().document().aggregationOf(key, matcher());
    }

    /**
     * Returns the aggregation settings that produced a group's totals, through a rule or OTLP exports, or empty if the
     * group holds no totals.
     */
    public Optional<Aggregation> aggregationOfTotals(GroupingKey key) {
        return aggregationOf(key)
                .or(() -> Optional.ofNullable(group(resolveKey(key)))
                        .filter(Group::hasExports)
                        .map(any -> Aggregation.DEFAULT));
    }
}
