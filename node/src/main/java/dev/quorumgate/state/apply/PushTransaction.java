package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies one push to a {@link GroupsDelta} and then checks the result, as the Pushgateway checks the scrape that would follow. An inconsistent
 * push is taken back.
 */
final class PushTransaction {
    /** Each family takes work when its group is replaced or deleted, and a deletion cannot be refused. This belongs to the format of the log. */
    static final int FAMILIES_MAX = 50_000;

    private final GroupsDelta delta;
    private final Command.Push push;
    private final long sequence;
    private final long timeNanos;

    /**
     * @param sequence sequence number of the push
     * @param timeNanos its time, in Unix nanoseconds
     */
    PushTransaction(GroupsDelta delta, Command.Push push, long sequence, long timeNanos) {
        this.delta = delta;
        this.push = push;
        this.sequence = sequence;
        this.timeNanos = timeNanos;
    }

    /** Applies the push. If it is refused, the delta is the same as before. */
    @Nullable
    Refusal apply() {
        List<GroupFamily> written = new ArrayList<>(push.families().size());
        for (MetricFamily family : push.families()) {
            if (family.metricCount() > 0) {
                delta.work().spendExcused(0, family.byteCount());
                written.add(new GroupFamily(family, sequence, pushedAtNanos(), delta.renewal()));
            }
        }
        return apply(written);
    }

    /** Like {@link #apply()}, if the families of the push are already in the form in which they are stored. */
    @Nullable
    Refusal apply(List<GroupFamily> written) {
        Group old = delta.group(push.key());
        int stored = old == null ? 0 : old.families().size();
        if (delta.format().limitsMetricNames() && stored + push.families().size() > FAMILIES_MAX) {
            long families = familiesAfter(old == null ? GroupFamilies.none() : old.families());
            if (families > Math.max(FAMILIES_MAX, stored)) {
                return new Refusal(
                        Outcome.Cause.TOO_LARGE,
                        "the group would have " + families + " metric names, and the limit is " + FAMILIES_MAX
                                + "; use labels instead of names, or spread the metrics over several groups");
            }
        }
        return new PushCheck(delta, push.checked(), push.limits()).change(push.key(), () -> replaceGroup(old, written));
    }

    private long familiesAfter(GroupFamilies stored) {
        boolean keepsOthers = push.scope() == Command.Scope.NAMED_FAMILIES;
        long families = keepsOthers ? stored.size() : 0;
        for (MetricFamily family : push.families()) {
            families += family.metricCount() > 0 ? 1 : 0;
            families -= keepsOthers && stored.get(family.name()) != null ? 1 : 0;
        }
        return families;
    }

    private static long pushSequence(GroupsDelta delta, long sequence) {
        return delta.format().deletesInSteps() ? sequence : 0;
    }

    /** Stores a deleted group with its old times, and checks it like a push. Only a failure or an expired group may exist under its key. */
    static @Nullable Refusal restore(GroupsDelta delta, DeletedGroup deleted, Command.Restore command, long sequence) {
        Group old = deleted.group();
        Group failed = delta.group(old.key());
        Group restored = new Group(
                old.key(),
                failed == null ? sequence : failed.since(),
                pushSequence(delta, sequence),
                old.pushTimeNanos(),
                failed == null ? old.failure() : failed.failure(),
                old.sources(),
                GroupFamilies.none(),
                delta.rules().renewal(),
                old.isExpired(),
                old.hasExports(),
                old.runs());
        delta.work().spendExcused(old.families().size(), 0);
        List<GroupFamily> families = old.families().all().stream()
                .map(held -> held.renewed(delta.renewal()))
                .toList();
        families.forEach(held -> delta.work().allowFor(held.family(), false));
        return new PushCheck(delta, command.checked(), command.limits())
                .change(old.key(), () -> delta.write(restored, families, List.of(), sequence));
    }

    private void replaceGroup(@Nullable Group old, List<GroupFamily> written) {
        GroupingKey key = old == null ? push.key() : old.key(); // so that equal keys are stored once
        long since = old == null ? sequence : old.since();
        Group.Failure failure = failure(old);
        long pushedAtNanos = pushedAtNanos();
        RecentPushers sources = old == null ? RecentPushers.NONE : old.sources();
        // It is normal that several sources add to one group (POST).
        RecentPushers sourcesNow = push.scope() == Command.Scope.GROUP ? sources.with(push.source()) : sources;
        GroupFamilies families = old == null ? GroupFamilies.none() : old.families();
        delta.work().spendExcused(push.scope() == Command.Scope.GROUP ? families.size() / 2 : 0, 0);
        delta.write(
                new Group(
                        key,
                        since,
                        pushSequence(delta, sequence),
                        pushedAtNanos,
                        failure,
                        sourcesNow,
                        families,
                        delta.rules().renewal(),
                        false,
                        old != null && old.hasExports() && push.scope() != Command.Scope.GROUP,
                        old == null ? Runs.NONE : old.runs()),
                written,
                push.scope() == Command.Scope.GROUP ? replaced(old, written) : emptied(families),
                sequence);
    }

    /** Returns the names of the stored families that a PUT lacks, except those of pings. */
    private static List<String> replaced(@Nullable Group old, List<GroupFamily> written) {
        if (old == null) {
            return List.of();
        }
        List<String> others = old.families().namesExcept(written);
        return old.runs().isEmpty()
                ? others
                : others.stream().filter(name -> !RunFamilies.has(name)).toList();
    }

    /** Returns the time of the push. An import keeps its time, so that alerts on old pushes still fire. */
    private long pushedAtNanos() {
        return push.imported()
                .map(times -> times.notAfter(timeNanos).pushedAtNanos())
                .orElse(timeNanos);
    }

    /** Returns the last failure of the group, here or in the gateway that it is imported from. */
    private Group.Failure failure(@Nullable Group old) {
        long failedAtNanos = push.imported()
                .map(times -> times.notAfter(timeNanos).failedAtNanos())
                .orElse(0L);
        if (old != null
                && (old.failure().timeNanos() >= failedAtNanos
                        || !delta.format().tracksImports())) {
            return old.failure();
        }
        return failedAtNanos == 0
                ? Group.Failure.NEVER
                : new Group.Failure(failedAtNanos, "refused by the gateway that it was imported from", push.source());
    }

    /** Returns the names of the stored families that a POST has without metrics. */
    private List<String> emptied(GroupFamilies stored) {
        List<String> emptied = new ArrayList<>();
        for (MetricFamily family : push.families()) {
            if (family.metricCount() == 0 && stored.get(family.name()) != null) {
                emptied.add(family.name());
            }
        }
        return emptied;
    }
}
