package dev.quorumgate.state.entry;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies one push to a {@link GroupsDelta} and then validates the result, just as the Pushgateway validates the scrape
 * that would follow. An inconsistent push is rolled back.
 *
 * <p>A PUT removes only what clients pushed, and no push overwrites an exported total. See {@link FamilyOrigin}.
 */
public final class PushTransaction {

    private final EntryContext entry;
    private final GroupsDelta delta;
    private final Command.Push push;
    private final long sequence;

    /** The push time. An imported group keeps its original time, so that alerts on stale pushes still fire. */
    private final long pushedAtNanos;

    /** The time of an imported group's last failure in the source gateway, or 0 if there was none. */
    private final long failedAtNanos;

    public PushTransaction(EntryContext entry, Command.Push push, long sequence) {
        this.entry = entry;
        this.delta = entry.groups();
        this.push = push;
        this.sequence = sequence;
        Command.ImportMetadata imported =
                push.imported().isEmpty() ? null : push.imported().get().withTimesCappedAt(entry.timeNanos());
        this.pushedAtNanos = imported == null ? entry.timeNanos() : imported.pushedAtNanos();
        this.failedAtNanos = imported == null ? 0 : imported.failedAtNanos();
    }

    /** Applies the push and returns null, or returns the reason for rejecting it and leaves the groups unchanged. */
    public @Nullable Refusal apply() {
        List<GroupFamily> written = new ArrayList<>(push.families().size());
        for (MetricFamily family : push.families()) {
            if (family.metricCount() > 0) {
                entry.workMeter().spendExempt(0, family.byteCount());
                written.add(new GroupFamily(family, sequence, pushedAtNanos, delta.renewalNanos()));
            }
        }
        return apply(written, /* overwrites= */ true);
    }

    /** Applies the push like {@link #apply()}, using families that were computed from the stored ones. */
    public @Nullable Refusal apply(List<GroupFamily> written) {
        return apply(written, /* overwrites= */ false);
    }

    private @Nullable Refusal apply(List<GroupFamily> written, boolean overwrites) {
        Group old = delta.groupOrEmpty(delta.resolveKey(push.key()), sequence);
        Refusal refusal = overwrites ? checkKeepsTotals(old) : null;
        if (refusal != null) {
            return refusal;
        }
        Set<String> exported = findExportsKeptByPut(old, written);
        int stored = old.families().size();
        int limit = entry.format().metricNamesMax(push.families().size());
        if (stored + push.families().size() > limit) {
            long families = countFamiliesAfterPush(old.families()) + exported.size();
            if (families > Math.max(limit, stored)) {
                return new Refusal(
                        Outcome.Cause.TOO_LARGE,
                        Reason.of(
                                "the group would have %s metric names, and the limit is %s; use labels instead of names, or spread the metrics over several groups",
                                families, limit));
            }
        }
        return new PushCheck(delta, push.checked(), push.limits())
                .applyOrRollBack(old.key(), () -> replaceGroup(old, written, exported, overwrites));
    }

    private boolean hasExportedFamilies(Group group) {
        return group.hasExports() && entry.format().recordsFamilyOrigins();
    }

    /** Returns the reason for rejecting a push that would replace or remove an exported total, or null. */
    private @Nullable Refusal checkKeepsTotals(Group old) {
        if (!hasExportedFamilies(old)) {
            return null;
        }
        for (MetricFamily family : push.families()) {
            GroupFamily stored = old.families().get(family.name());
            if (stored != null
                    && stored.origin() == FamilyOrigin.EXPORTED_TOTAL
                    && (family.metricCount() > 0 || push.scope() == Command.Scope.NAMED_FAMILIES)) {
                return new Refusal(
                        Outcome.Cause.INCONSISTENT,
                        Reason.of(
                                "the push would overwrite \"%s\", which is a total of OTLP exports in this group; rename the metric, push to another group, or delete the metric first. To add pushes to the total, set 'aggregate: true' in a rule",
                                ReasonParts.metric(family.name())));
            }
        }
        return null;
    }

    /** Returns the names of the exported families that are missing from a PUT. */
    private Set<String> findExportsKeptByPut(Group old, List<GroupFamily> written) {
        if (push.scope() != Command.Scope.GROUP || !hasExportedFamilies(old)) {
            return Set.of();
        }
        entry.workMeter().spendExempt(old.families().size(), old.families().workToUnpack());
        Set<String> names = new HashSet<>();
        for (GroupFamily family : old.families().toList()) {
            if (family.origin().isExport()) {
                names.add(family.name());
            }
        }
        written.forEach(family -> names.remove(family.name()));
        return names;
    }

    private long countFamiliesAfterPush(GroupFamilies stored) {
        boolean keepsOthers = push.scope() == Command.Scope.NAMED_FAMILIES;
        long families = keepsOthers ? stored.size() : 0;
        for (MetricFamily family : push.families()) {
            families += family.metricCount() > 0 ? 1 : 0;
            families -= keepsOthers && stored.get(family.name()) != null ? 1 : 0;
        }
        return families;
    }

    private void replaceGroup(Group old, List<GroupFamily> written, Set<String> exported, boolean overwrites) {
        Group.Builder next = old.toBuilder()
                .recordPush(
                        entry.format().recordsPushSequence() ? sequence : 0,
                        // An import may be older than the exports that it leaves in place.
                        exported.isEmpty() ? pushedAtNanos : Math.max(pushedAtNanos, old.pushTimeNanos()))
                .failure(selectLastFailure(old))
                .runIntervals(computeRunIntervals(old))
                .renewedNanos(delta.rules().renewalTimeNanos());
        List<String> removed;
        if (push.scope() == Command.Scope.GROUP) {
            entry.workMeter().spendExempt(old.families().size() / 2, 0);
            // Only a PUT records its source, because several sources may legitimately POST to one group.
            next.sources(old.sources().with(push.source())).hasExports(!exported.isEmpty());
            removed = findNamesRemovedByPut(old, written, exported);
        } else {
            removed = findNamesRemovedByPost(old.families());
        }
        if (overwrites) {
            delta.overwrite(next.build(), written, removed, sequence);
        } else {
            delta.write(next.build(), written, removed, sequence);
        }
    }

    private RunIntervals computeRunIntervals(Group old) {
        if (!entry.format().supportsRunIntervals() || push.imported().isPresent()) {
            return old.runIntervals();
        }
        RunIntervals before = entry.history().runIntervalsOf(old);
        if (push.families().isEmpty() && push.scope() == Command.Scope.NAMED_FAMILIES) {
            return before.withEmptyPush(entry.timeNanos());
        }
        // Without run intervals, an existing group would look like a group that was pushed repeatedly before format 9.
        return before.isEmpty() && old.createdSequence() != sequence
                ? RunIntervals.of(entry.timeNanos())
                : before.withRun(entry.timeNanos());
    }

    /** Returns the names of the stored families that are missing from a PUT, except those set by exports or pings. */
    private static List<String> findNamesRemovedByPut(Group old, List<GroupFamily> written, Set<String> exported) {
        List<String> others = old.families().namesExcept(written);
        others.removeAll(exported);
        return old.runs().isEmpty()
                ? others
                : others.stream().filter(name -> !PingGauges.isPingGauge(name)).toList();
    }

    /** Returns the group's last failure, either in this cluster or in the gateway that the group is imported from. */
    private Group.Failure selectLastFailure(Group old) {
        return old.failure().timeNanos() >= failedAtNanos
                        || (!entry.format().tracksImports() && delta.group(old.key()) != null)
                ? old.failure()
                : entry.format()
                        .toStored(new Group.Failure(
                                failedAtNanos,
                                Reason.of("refused by the gateway that it was imported from"),
                                push.source()));
    }

    /** Returns the names of the stored families that a POST includes without any series. */
    private List<String> findNamesRemovedByPost(GroupFamilies stored) {
        List<String> names = new ArrayList<>();
        for (MetricFamily family : push.families()) {
            if (family.metricCount() == 0 && stored.get(family.name()) != null) {
                names.add(family.name());
            }
        }
        return names;
    }
}
