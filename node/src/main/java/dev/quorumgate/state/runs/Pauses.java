package dev.quorumgate.state.runs;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The latest pause of each job and check that has had one. The limit is part of the log format. */
public record Pauses(SortedTree<Pause.Target, Pause> byTarget, long hash) {
    public static final int ENTRIES_MAX = 2000;

    public static final Pauses EMPTY = new Pauses(
            SortedTree.empty(Comparator.comparing(Pause.Target::key).thenComparing(target -> !target.isWholeJob())), 0);

    public Pauses with(Pause pause) {
        Pauses rest = without(pause.target());
        return new Pauses(rest.byTarget.with(pause.target(), pause), rest.hash + pause.hash());
    }

    public Pauses without(Pause.Target target) {
        Pause old = byTarget.get(target);
        return old == null ? this : new Pauses(byTarget.without(target), hash - old.hash());
    }

    public List<Pause> toList() {
        List<Pause> all = new ArrayList<>(byTarget.size());
        byTarget.forEachEntry((target, pause) -> all.add(pause));
        return all;
    }

    /** Returns only the pauses of one job and of its checks. */
    public Pauses filterByJob(String job) {
        if (byTarget.isEmpty()) {
            return this;
        }
        Pauses own = new Pauses(
                byTarget.range(
                        Pause.Target.ofJob(job), target -> target.key().job().equals(job)),
                0);
        return new Pauses(
                own.byTarget, own.toList().stream().mapToLong(Pause::hash).sum());
    }

    public Optional<Pause> findForWholeJob(String job) {
        return Optional.ofNullable(byTarget.get(Pause.Target.ofJob(job)));
    }

    /** Returns the check's own pause or that of its job, whichever ends last. */
    public Optional<Pause> findForCheck(GroupingKey checkKey) {
        return byTarget.isEmpty()
                ? Optional.empty()
                : Stream.of(Pause.Target.ofJob(checkKey.job()), Pause.Target.ofCheck(checkKey))
                        .flatMap(target -> Stream.ofNullable(byTarget.get(target)))
                        .max(Comparator.comparingLong(Pause::untilNanos));
    }
}
