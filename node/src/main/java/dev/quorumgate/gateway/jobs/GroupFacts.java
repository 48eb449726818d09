package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.Pings;
import dev.quorumgate.state.runs.Processes;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.Matching;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.LastSuccess;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the rules and the runs say about one group, whatever the time is. Lists and scrapes need that for all groups, so the leaves of a view keep
 * it until their groups or the rules change.
 *
 * @param fault why its last push or run has failed; null if it has not
 * @param rule the position of the rule that says when it runs; -1 if that is learned
 * @param isAlone whether it is judged by itself, and not as a part of its job
 * @param ownDue when it is due, if it is judged by itself and its schedule is known
 * @param running the start of a run that has not ended
 * @param hasFailed whether one of its recorded runs has failed
 * @param lastSuccess the value of its gauge {@code last_success}, in Unix seconds; 0 if it has none
 *
 * @param exportsUntil when its last process counts as ended, in Unix seconds; 0 if it has none
 * @param ofProcesses the conditions, if one of its processes has met any
 */
record GroupFacts(
        @Nullable Fault fault,
        int rule,
        boolean isAlone,
        @Nullable Due ownDue,
        Pings.@Nullable Start running,
        boolean hasFailed,
        long lastSuccess,
        long exportsUntil,
        List<FailureCondition> ofProcesses) {
    /** The facts of nearly all groups. */
    private static final GroupFacts PLAIN = new GroupFacts(null, -1, false, null, null, false, 0, 0, List.of());

    /** The facts of a leaf under one version of the rules. A leaf with only plain groups has an empty list. */
    private record OfLeaf(long rulesVersion, List<GroupFacts> facts) {}

    private static final class Kept {
        private volatile @Nullable OfLeaf latest;
    }

    /** Returns the facts for each position in a leaf; an empty list if all its groups are plain. */
    static List<GroupFacts> of(Leaf<GroupingKey, Group> leaf, JobRules rules) {
        Kept kept = leaf.derived(Kept.class, any -> new Kept());
        OfLeaf known = kept.latest;
        if (known == null || known.rulesVersion != rules.version()) {
            List<GroupFacts> facts = IntStream.range(0, leaf.size())
                    .mapToObj(i -> of(leaf.value(i), rules))
                    .toList();
            known = new OfLeaf(rules.version(), facts.stream().allMatch(PLAIN::equals) ? List.of() : facts);
            kept.latest = known;
        }
        return known.facts;
    }

    /** Returns the facts at a position of a leaf. */
    static GroupFacts at(List<GroupFacts> ofLeaf, int position) {
        return ofLeaf.isEmpty() ? PLAIN : ofLeaf.get(position);
    }

    static GroupFacts of(Group group, JobRules rules) {
        if (!rules.judgesAny() && group.runs().isEmpty() && group.isLastPushSuccessful()) {
            return PLAIN;
        }
        Rules document = rules.document();
        int rule = document.positionOf(group.key(), Rule::timing);
        boolean isAlone = document.isJudgedAlone(group.key(), Matching.DIRECT);
        Pings.Start running = group.runs().pings().running().orElse(null);
        Due due = isAlone
                ? rules.ownSchedule(group, rule)
                        .flatMap(schedule -> rules.due(schedule, rule, group))
                        .orElse(null)
                : null;
        List<Run> processes = group.runs().processes().runs();
        Optional<String> gauge = document.first(group.key(), Rule::lastSuccess, Matching.DIRECT);
        Optional<Long> success = gauge.flatMap(name -> LastSuccess.of(group, name));
        long lastSuccess = success.orElse(0L);
        Fault fault = fault(group, document);
        GroupFacts facts = new GroupFacts(
                fault == null && success.isPresent() && lastSuccess == 0
                        ? Fault.ofGauge(group, gauge.orElseThrow() + " has no time of a success")
                        : fault,
                rule,
                isAlone,
                due,
                running,
                Stream.of(group.runs().pings().ended(), group.runs().pushes(), processes)
                                .flatMap(List::stream)
                                .anyMatch(Run::isFailure)
                        || !group.runs().pings().open().isEmpty(),
                lastSuccess,
                TimeUnit.NANOSECONDS.toSeconds(processes.stream()
                        .filter(run -> run.startNanos() != 0)
                        .mapToLong(Processes::silentAt)
                        .max()
                        .orElse(0)),
                processes.stream().anyMatch(Run::isFailure)
                        ? document.conditionsOf(group.key(), Matching.DIRECT)
                        : List.of());
        return facts.equals(PLAIN) ? PLAIN : facts;
    }

    /** Returns whether the group may be failing at some time without a further push. */
    boolean isSuspect() {
        return fault != null || hasFailed || lastSuccess != 0;
    }

    private static @Nullable GroupFamily familyOf(Group group, FailureCondition condition) {
        GroupFamily plain = group.families().get(condition.metric());
        return plain != null ? plain : group.families().get(condition.distribution());
    }

    private static @Nullable Fault fault(Group group, Rules rules) {
        GroupingKey key = group.key();
        Pings pings = group.runs().pings();
        return Stream.of(
                        Optional.of(group.failure())
                                .filter(any -> !group.isLastPushSuccessful())
                                .map(failure -> Fault.of(key, failure)),
                        group.runs()
                                .problem()
                                .filter(run -> run.kind() == Run.Kind.REFUSED)
                                .map(run -> run.detail().isEmpty()
                                        ? Fault.of(key, group.failure())
                                        : Fault.of(key, run, "")),
                        metCondition(group, rules),
                        pings.last().filter(Run::isFailure).map(run -> Fault.of(key, run, pings.output())))
                .flatMap(Optional::stream)
                .reduce(Fault::later)
                .orElse(null);
    }

    /** The stored values decide, so that a new rule has its effect at once. The record of the last push replaces a total, or a value that is gone. */
    private static Optional<Fault> metCondition(Group group, Rules rules) {
        List<FailureCondition> conditions = rules.conditionsOf(group.key(), Matching.DIRECT);
        if (conditions.isEmpty()) {
            return Optional.empty();
        }
        boolean isSum = group.isSum(rules);
        Optional<Fault> recorded = group.runs()
                .problem()
                .filter(run -> run.kind() == Run.Kind.CONDITION_MET
                        && conditions.stream()
                                .anyMatch(condition -> condition.text().equals(run.detail())
                                        && (isSum || familyOf(group, condition) == null)))
                .map(run -> Fault.of(group.key(), run, ""));
        if (isSum || recorded.isPresent()) {
            return recorded;
        }
        return conditions.stream()
                .flatMap(condition -> Stream.ofNullable(familyOf(group, condition))
                        .flatMap(held -> condition
                                .firstIn(held.family())
                                .map(match -> Fault.of(group.key(), match, held.pushedAtNanos()))
                                .stream()))
                .findFirst();
    }

    /** Returns why the last run that has a result at this time has failed; null if it has not. */
    @Nullable
    Fault faultAt(long nowNanos, Group group) {
        return ofProcesses.isEmpty()
                ? fault
                : group.runs()
                        .processes()
                        .last(nowNanos)
                        .filter(run -> ofProcesses.stream()
                                .anyMatch(condition -> condition.text().equals(run.detail())))
                        .map(run -> Fault.later(fault, Fault.of(group.key(), run, "")))
                        .orElse(fault);
    }
}
