package dev.quorumgate.state.apply;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.GroupFailures;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.Pause;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.AppliedBatches;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.ExpiryClock;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds a state view from stored records, and recomputes the derived data. All family names must be added before the
 * groups. Single-use and not thread-safe.
 */
public final class ViewBuilder {
    private final GroupsDelta delta = new GroupsDelta(StateView.EMPTY, EntryFormat.UNBOUNDED);
    private History history = History.EMPTY;
    private long latestSequence;
    private long latestNanos;

    /**
     * A type under which groups store a family name, and the sequence number of the command that introduced the type.
     */
    public record StoredType(MetricType type, long since) {}

    public void addFamilyName(String name, Optional<String> help, Optional<String> unit, List<StoredType> types) {
        List<FamilyIndexEntry.TypedGroups> holders = new ArrayList<>();
        for (StoredType storedType : types) {
            latestSequence = Math.max(latestSequence, storedType.since);
            holders.add(FamilyIndexEntry.TypedGroups.empty(storedType.type, storedType.since));
        }
        delta.nameIndex().loadEntry(FamilyIndexEntry.fromStored(name, help, unit, holders));
    }

    /** Adds a group, replacing its families with {@code families}, which must be sorted by name. */
    public void addGroup(Group group, List<GroupFamily> families) {
        latestSequence = Math.max(latestSequence, Math.max(group.createdSequence(), group.pushSequence()));
        latestNanos = Math.max(
                latestNanos, Math.max(group.pushTimeNanos(), group.failure().timeNanos()));
        for (GroupFamily family : families) {
            latestSequence = Math.max(latestSequence, family.createdSequence());
            latestNanos = Math.max(latestNanos, family.pushedAtNanos());
        }
        delta.loadGroup(group, families);
    }

    public void addPushHistory(String job, PushHistory pushes) {
        history = history.withJob(job, pushes);
    }

    public void addDeletedGroup(DeletedGroup group) {
        history = history.with(history.trash().with(group));
    }

    public void addEarlierDeletedGroup(DeletedGroup group) {
        history = history.with(history.trash().withEarlier(group));
    }

    public void addDeletedSeries(DeletedGroup series) {
        history = history.with(history.trash().withSeries(series));
    }

    /**
     * Sets the active rules. Must be called after all groups have been added.
     *
     * @param usage the group and series counts of each rule; recomputed if an earlier version did not store them
     */
    public void setRules(
            Rules document, long version, ExpiryClock clock, List<Long> scheduledSince, List<ActiveRules.Usage> usage) {
        boolean isStored = usage.size() == document.list().size();
        delta.setRules(new ActiveRules(
                document,
                version,
                clock,
                List.copyOf(scheduledSince),
                isStored
                        ? usage
                        : RulesExecutor.countUsage(delta, RulesExecutor.newRuleChange(document, 0), Map.of())
                                .usage()));
    }

    /** Sets the backlog of unfinished operations. Must be called after all groups have been added. */
    public void setBacklog(Backlog backlog) {
        delta.setBacklog(backlog);
    }

    public void addIdempotencyKey(IdempotencyKeys.AcceptedRequest use) {
        history = history.with(history.idempotencyKeys().with(use));
    }

    public void addImportedKey(long keyHash, ImportedKeys.Entry entry) {
        history = history.with(history.imports().with(keyHash, entry));
    }

    public void addRefusedGroup(RefusedGroups.Entry entry) {
        history = history.with(history.refusedGroups().with(entry));
    }

    public void addSender(Sender sender) {
        history = history.with(history.senders().with(sender));
    }

    public void addSenderEvictionTimes(int partition, long startNanos, long seenNanos) {
        history = history.with(history.senders().raiseWatermarks(partition, startNanos, seenNanos));
    }

    public void addSenderTombstones(int pageNumber, byte[] page) {
        history = history.with(history.senders().withTombstonePage(pageNumber, page));
    }

    public void addRunCounters(String job, JobRunCounters counters) {
        history = history.with(history.runCounters().with(job, counters));
    }

    public void addGroupTombstone(Group group) {
        history = history.with(history.tombstones().with(group));
    }

    public void addFailures(GroupFailures failures) {
        history = history.with(history.failures().with(failures));
    }

    public void addPause(Pause pause) {
        history = history.with(history.pauses().with(pause));
    }

    public void addProposer(AppliedBatches.Proposer proposer) {
        history = history.with(history.batches().with(proposer));
    }

    /**
     * Builds the view, and verifies it against the stored position and state hash.
     *
     * @param storedFormat the value for {@link StateView#storedFormat}
     * @throws IllegalStateException if records are missing, unexpected or modified; the message names them if possible
     */
    public StateView build(StateView.Position stored, int storedFormat) {
        for (Leaf<String, FamilyIndexEntry> leaf : delta.nameIndex().byName()) {
            for (int i = 0; i < leaf.size(); i++) {
                for (FamilyIndexEntry.TypedGroups holders : leaf.value(i).groupsByType()) {
                    if (holders.byKey().isEmpty()) {
                        throw new IllegalStateException("no group holds '" + leaf.key(i) + "' as "
                                + holders.type().lowerCaseName() + " although its record says so");
                    }
                }
            }
        }
        StateView view = buildUnverified(stored, storedFormat);
        if (view.position().stateHash() != stored.stateHash()) {
            throw new IllegalStateException("the records have the hash "
                    + Long.toHexString(view.position().stateHash()) + ", written was "
                    + Long.toHexString(stored.stateHash()));
        }
        if (latestSequence > stored.sequence() || latestNanos > stored.timeNanos()) {
            throw new IllegalStateException("there are records of command " + latestSequence + " and of the time "
                    + latestNanos + ", later than the last one: " + stored.sequence() + ", " + stored.timeNanos());
        }
        return view;
    }

    /**
     * Builds the view without verification. Its state hash is computed from the records, regardless of the stored hash.
     */
    public StateView buildUnverified(StateView.Position stored, int storedFormat) {
        return delta.buildView(stored.appliedIndex(), stored.sequence(), stored.timeNanos(), history, storedFormat);
    }
}
