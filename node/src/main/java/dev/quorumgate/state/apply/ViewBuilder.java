package dev.quorumgate.state.apply;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.JobRunCounters;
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
    public record HeldType(MetricType type, long since) {}

    public void name(String name, Optional<String> help, Optional<String> unit, List<HeldType> types) {
        List<FamilyIndexEntry.Holders> holders = new ArrayList<>();
        for (HeldType each : types) {
            latestSequence = Math.max(latestSequence, each.since);
            holders.add(FamilyIndexEntry.Holders.none(each.type, each.since));
        }
        delta.names().restoreName(FamilyIndexEntry.restored(name, help, unit, holders));
    }

    /** Adds a group, replacing its families with {@code families}, which must be sorted by name. */
    public void group(Group group, List<GroupFamily> families) {
        latestSequence = Math.max(latestSequence, Math.max(group.since(), group.pushSequence()));
        latestNanos = Math.max(
                latestNanos, Math.max(group.pushTimeNanos(), group.failure().timeNanos()));
        for (GroupFamily held : families) {
            latestSequence = Math.max(latestSequence, held.heldSince());
            latestNanos = Math.max(latestNanos, held.pushedAtNanos());
        }
        delta.restoreGroup(group, families);
    }

    public void job(String job, PushHistory pushes) {
        history = history.withJob(job, pushes);
    }

    public void deleted(DeletedGroup group) {
        history = history.with(history.trash().with(group));
    }

    public void deletedSeries(DeletedGroup series) {
        history = history.with(history.trash().withSeries(series));
    }

    /**
     * Sets the active rules. Must be called after all groups have been added.
     *
     * @param usage the group and series counts of each rule; recomputed if an earlier version did not store them
     */
    public void rules(
            Rules document, long version, ExpiryClock clock, List<Long> scheduledSince, List<ActiveRules.Usage> usage) {
        boolean isStored = usage.size() == document.list().size();
        delta.setRules(new ActiveRules(
                document,
                version,
                clock,
                List.copyOf(scheduledSince),
                isStored
                        ? usage
                        : RulesExecutor.count(delta, RulesExecutor.uncounted(document, 0))
                                .usage()));
    }

    /** Sets the backlog of unfinished operations. Must be called after all groups have been added. */
    public void backlog(Backlog backlog) {
        delta.setBacklog(backlog);
    }

    public void key(IdempotencyKeys.Use use) {
        history = history.with(history.keys().with(use));
    }

    public void imported(long keyHash, ImportedKeys.Entry entry) {
        history = history.with(history.imports().with(keyHash, entry));
    }

    public void refused(RefusedGroups.Entry entry) {
        history = history.with(history.refused().with(entry));
    }

    public void exporter(Sender sender) {
        history = history.with(history.senders().with(sender));
    }

    public void forgottenExporters(int share, long startNanos, long seenNanos) {
        history = history.with(history.senders().withForgotten(share, startNanos, seenNanos));
    }

    public void marks(int number, byte[] page) {
        history = history.with(history.senders().withMarks(number, page));
    }

    public void ledger(String job, JobRunCounters ledger) {
        history = history.with(history.ledgers().with(job, ledger));
    }

    public void gone(Group group) {
        history = history.with(history.gone().with(group));
    }

    public void proposer(AppliedBatches.Proposer proposer) {
        history = history.with(history.batches().with(proposer));
    }

    /**
     * Builds the view, and verifies it against the stored position and state hash.
     *
     * @param storedFormat the value for {@link StateView#storedFormat}
     * @throws IllegalStateException if records are missing, unexpected or modified; the message names them if possible
     */
    public StateView finish(StateView.Position stored, int storedFormat) {
        for (Leaf<String, FamilyIndexEntry> leaf : delta.names().byName()) {
            for (int i = 0; i < leaf.size(); i++) {
                for (FamilyIndexEntry.Holders holders : leaf.value(i).holders()) {
                    if (holders.byKey().isEmpty()) {
                        throw new IllegalStateException("no group holds '" + leaf.key(i) + "' as "
                                + holders.type().word() + " although its record says so");
                    }
                }
            }
        }
        StateView view = unchecked(stored, storedFormat);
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
    public StateView unchecked(StateView.Position stored, int storedFormat) {
        return delta.view(stored.appliedIndex(), stored.sequence(), stored.timeNanos(), history, storedFormat);
    }
}
