package dev.quorumgate.groups;

import dev.quorumgate.model.CodePointOrder;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.MetricFamily;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies one push to a {@link GroupsDelta} and then checks the result, as the Pushgateway checks the scrape that would follow. An inconsistent
 * push is taken back.
 */
final class PushTransaction {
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
        PushCheck check = new PushCheck(delta, push.checked(), push.limits());
        return check.finish(replaceGroup());
    }

    /** Stores a deleted group with its old times, and checks it like a push. Only a failure or an expired group may exist under its key. */
    static @Nullable Refusal restore(GroupsDelta delta, DeletedGroup deleted, Command.Restore command, long sequence) {
        PushCheck check = new PushCheck(delta, command.checked(), command.limits());
        Group old = deleted.group();
        Group failed = delta.group(old.key());
        delta.putGroup(new Group(
                old.key(),
                failed == null ? sequence : failed.since(),
                old.pushTimeNanos(),
                failed == null ? old.failure() : failed.failure(),
                old.sources(),
                old.familyNames(),
                delta.rules().renewal(),
                old.isExpired()));
        for (GroupFamily held : deleted.families()) {
            if (!delta.isTooMuchToCompare()) {
                delta.place(old.key(), held.family(), sequence, held.pushedAtNanos());
            }
        }
        return check.finish(old.key());
    }

    /** Returns the key as the instance that the view already has, so that equal keys are stored once. */
    private GroupingKey replaceGroup() {
        Group old = delta.group(push.key());
        GroupingKey key = old == null ? push.key() : old.key();
        long since = old == null ? sequence : old.since();
        Group.Failure failure = old == null ? failureBefore() : old.failure();
        long pushedAtNanos = pushedAtNanos();
        RecentPushers sources = old == null ? RecentPushers.NONE : old.sources();
        // It is normal that several sources add to one group (POST).
        RecentPushers sourcesNow = push.scope() == Command.Scope.GROUP ? sources.with(push.source()) : sources;
        List<String> oldNames = old == null ? List.of() : old.familyNames();
        List<String> names = namesAfter(oldNames);

        delta.putGroup(new Group(
                key,
                since,
                pushedAtNanos,
                failure,
                sourcesNow,
                names,
                delta.rules().renewal(),
                false));
        if (names != oldNames) {
            removeOthers(key, oldNames, names);
        }
        for (MetricFamily family : push.families()) {
            if (delta.isTooMuchToCompare()) {
                break; // everything is taken back
            }
            if (family.metricCount() > 0) {
                delta.place(key, family, sequence, pushedAtNanos);
            }
        }
        return key;
    }

    /** Returns the time of the push. An import keeps its time, so that alerts on old pushes still fire. */
    private long pushedAtNanos() {
        return push.imported()
                .map(times -> times.notAfter(timeNanos).pushedAtNanos())
                .orElse(timeNanos);
    }

    private Group.Failure failureBefore() {
        long failedAtNanos = push.imported()
                .map(times -> times.notAfter(timeNanos).failedAtNanos())
                .orElse(0L);
        return failedAtNanos == 0
                ? Group.Failure.NEVER
                : new Group.Failure(failedAtNanos, "refused by the gateway that it was imported from", push.source());
    }

    private void removeOthers(GroupingKey key, List<String> oldNames, List<String> names) {
        Set<String> kept = new HashSet<>(names);
        for (String name : oldNames) {
            if (!kept.contains(name)) {
                delta.remove(key, name);
            }
        }
    }

    /** Returns the sorted names that the group has after the push; the same list instance if nothing changes. */
    private List<String> namesAfter(List<String> oldNames) {
        if (push.scope() == Command.Scope.GROUP
                ? isEach(oldNames, push.families())
                : hasAll(oldNames, push.families())) {
            return oldNames; // the usual case; and a group may have many names beside those of the push
        }
        Set<String> names = new TreeSet<>(CodePointOrder.INSTANCE);
        if (push.scope() == Command.Scope.NAMED_FAMILIES) {
            names.addAll(oldNames);
        }
        for (MetricFamily family : push.families()) {
            if (family.metricCount() > 0) {
                names.add(family.name());
            } else {
                names.remove(family.name());
            }
        }
        List<String> after = List.copyOf(names);
        return after.equals(oldNames) ? oldNames : after;
    }

    private static boolean isEach(List<String> sortedNames, List<MetricFamily> families) {
        boolean isSame = sortedNames.size() == families.size();
        for (int i = 0; isSame && i < families.size(); i++) {
            isSame = families.get(i).metricCount() > 0 && families.get(i).name().equals(sortedNames.get(i));
        }
        return isSame;
    }

    private static boolean hasAll(List<String> sortedNames, List<MetricFamily> families) {
        return families.stream()
                .allMatch(family -> family.metricCount() > 0
                        && Collections.binarySearch(sortedNames, family.name(), CodePointOrder.INSTANCE) >= 0);
    }
}
