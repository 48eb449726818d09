package dev.quorumgate.state.entry;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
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
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies one push to a {@link GroupsDelta} and then validates the result, just as the Pushgateway validates the scrape
 * that would follow. An inconsistent push is rolled back.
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
        return apply(written);
    }

    /** Applies the push like {@link #apply()}, using families that are already in their stored form. */
    public @Nullable Refusal apply(List<GroupFamily> written) {
        Group old = delta.groupOrEmpty(delta.resolveKey(push.key()), sequence);
        int stored = old.families().size();
        int limit = entry.format().metricNamesMax(push.families().size());
        if (stored + push.families().size() > limit) {
            long families = countFamiliesAfterPush(old.families());
            if (families > Math.max(limit, stored)) {
                return new Refusal(
                        Outcome.Cause.TOO_LARGE,
                        "the group would have " + families + " metric names, and the limit is " + limit
                                + "; use labels instead of names, or spread the metrics over several groups");
            }
        }
        return new PushCheck(delta, push.checked(), push.limits())
                .applyOrRollBack(old.key(), () -> replaceGroup(old, written));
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

    private void replaceGroup(Group old, List<GroupFamily> written) {
        Group.Builder next = old.toBuilder()
                .recordPush(entry.format().supportsMultiEntryDeletion() ? sequence : 0, pushedAtNanos)
                .failure(selectLastFailure(old))
                .runIntervals(computeRunIntervals(old))
                .renewedNanos(delta.rules().renewalTimeNanos());
        if (push.scope() == Command.Scope.GROUP) {
            entry.workMeter().spendExempt(old.families().size() / 2, 0);
            // Only a PUT records its source, because several sources may legitimately POST to one group.
            next.sources(old.sources().with(push.source())).hasExports(false);
            delta.write(next.build(), written, findNamesRemovedByPut(old, written), sequence);
        } else {
            delta.write(next.build(), written, findNamesRemovedByPost(old.families()), sequence);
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

    /** Returns the names of the stored families that are missing from a PUT, except the gauges set by pings. */
    private static List<String> findNamesRemovedByPut(Group old, List<GroupFamily> written) {
        List<String> others = old.families().namesExcept(written);
        return old.runs().isEmpty()
                ? others
                : others.stream().filter(name -> !PingGauges.isPingGauge(name)).toList();
    }

    /** Returns the group's last failure, either in this cluster or in the gateway that the group is imported from. */
    private Group.Failure selectLastFailure(Group old) {
        return old.failure().timeNanos() >= failedAtNanos
                        || (!entry.format().tracksImports() && delta.group(old.key()) != null)
                ? old.failure()
                : new Group.Failure(failedAtNanos, "refused by the gateway that it was imported from", push.source());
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
