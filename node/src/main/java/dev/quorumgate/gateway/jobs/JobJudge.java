package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreeCursor;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Timing;
import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.runs.Pings;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.select.Matching;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Judges the jobs and groups of a view at one moment. The result depends on nothing else, so all nodes agree. For one thread. */
public final class JobJudge {
    /** A few pushes within this time may be one run. They raise an alarm for as long, and not for good. */
    private static final long STRETCH_SECONDS = 3600;

    private final Groups view;
    private final Permissions client;
    private final Instant now;
    private final JobRules rules;

    // Lists ask for the jobs in their order.
    private final TreeCursor<String, PushHistory> histories;
    private final TreeCursor<String, Ledger> ledgers;

    /** When each job in a leaf is due by its history; empty if there are too few runs. Only the leaves of jobs that have pushed are computed again. */
    private record Learned(List<Optional<Due>> due) {
        static Learned of(Leaf<String, PushHistory> leaf) {
            return new Learned(IntStream.range(0, leaf.size())
                    .mapToObj(leaf::value)
                    .map(history -> LearnedSchedule.of(history).map(schedule -> schedule.after(history.last())))
                    .toList());
        }
    }

    /** The schedules that the jobs in a leaf have stated. */
    private record Stated(List<Optional<Schedule>> schedules) {
        static Stated of(Leaf<String, Ledger> leaf) {
            Map<Timing, Optional<Schedule>> known = new HashMap<>();
            return new Stated(IntStream.range(0, leaf.size())
                    .mapToObj(i -> leaf.value(i)
                            .settings()
                            .timing()
                            .flatMap(timing -> known.computeIfAbsent(timing, Schedule::of)))
                    .toList());
        }
    }

    /** @param view has only the groups that the client may scrape */
    public JobJudge(Groups view, Permissions client, Instant now) {
        this.view = view;
        this.client = client;
        this.now = now;
        this.rules = new JobRules(view.rules());
        this.histories = new TreeCursor<>(view.history().jobs());
        this.ledgers = new TreeCursor<>(view.history().ledgers().byJob());
    }

    Groups view() {
        return view;
    }

    Instant now() {
        return now;
    }

    JobRules rules() {
        return rules;
    }

    long nowNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, now);
    }

    boolean maySee(int rule) {
        return maySee(rules.keyOf(rule));
    }

    boolean maySee(GroupingKey key) {
        return client.may(Right.SCRAPE, key);
    }

    Ledger ledger(String job) {
        return Objects.requireNonNullElse(ledgers.seek(job), Ledger.EMPTY);
    }

    Optional<Duration> graceOf(GroupingKey key) {
        return (rules.judgesAny() ? rules.document().graceOf(key) : Optional.<Duration>empty())
                .or(() -> ledger(key.job())
                        .settings()
                        .grace()
                        .filter(any -> rules.document().positionOf(key, Rule::timing) < 0));
    }

    int failAfter(GroupingKey key) {
        return rules.document()
                .first(key, Rule::failAfter, Matching.DIRECT)
                .or(() -> ledger(key.job()).settings().failAfter())
                .orElse(1);
    }

    Duration runLimit(Group group) {
        return ledger(group.key().job()).runLimit(group.key(), group.runs().pings(), rules.document(), Matching.DIRECT);
    }

    /** Returns the time by which the open run of a group has to end, in Unix seconds; 0 if there is none. */
    long runEndsBy(Group group, GroupFacts facts) {
        Pings.Start running = facts.running();
        return running == null
                ? facts.exportsUntil()
                : TimeUnit.NANOSECONDS.toSeconds(running.timeNanos())
                        + runLimit(group).toSeconds();
    }

    /** Returns the schedule of the rule at this position. For -1, it is the one that the job has stated, or else the learned one. */
    Optional<Schedule> scheduleOf(String job, int rule) {
        if (rule >= 0) {
            return rules.schedule(rule);
        }
        if (ledger(job).settings().timing().isEmpty()) {
            return history(job).flatMap(LearnedSchedule::of).map(Schedule.class::cast);
        }
        return ledgers.in(leaf -> leaf.derived(Stated.class, Stated::of).schedules);
    }

    /** Returns when a group that is judged by itself is due, without a grace. */
    Optional<Due> ownDue(Group group, GroupFacts facts) {
        String job = group.key().job();
        return facts.isAlone()
                        && facts.rule() < 0
                        && ledger(job).settings().timing().isPresent()
                ? scheduleOf(job, -1).flatMap(schedule -> rules.due(schedule, -1, group))
                : Optional.ofNullable(facts.ownDue());
    }

    /** Returns why a group is failing; empty if it is not. */
    public Optional<Fault> faultOf(Group group) {
        return Optional.ofNullable(faultOf(group, GroupFacts.of(group, rules)));
    }

    /** Returns when a group should have run, if it is judged by itself and is overdue by its own schedule. */
    public Optional<Instant> missedRunOf(Group group) {
        GroupFacts facts = GroupFacts.of(group, rules);
        return ownDue(group, facts)
                .filter(due -> due.with(graceOf(group.key()))
                        .notBefore(runEndsBy(group, facts))
                        .isOverdue(now))
                .map(Due::expectedAt);
    }

    /** Returns the keys of all stored groups that are failing. That is quicker than to ask for each. */
    public Set<GroupingKey> failingKeys() {
        Set<GroupingKey> keys = new HashSet<>();
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            List<GroupFacts> facts = GroupFacts.of(leaf, rules);
            for (int i = 0; i < leaf.size(); i++) {
                if (faultOf(leaf.value(i), GroupFacts.at(facts, i)) != null) {
                    keys.add(leaf.key(i));
                }
            }
        }
        return keys;
    }

    /** A ping or a restore may have created the group after a push to it was refused. */
    @Nullable
    Fault faultOf(Group group, GroupFacts facts) {
        Fault fault = facts.isSuspect() ? ownFault(group, facts) : null;
        SortedTree<GroupingKey, RefusedGroups.Entry> refused =
                view.history().refused().byKey();
        RefusedGroups.Entry earlier = fault != null || refused.isEmpty() ? null : refused.get(group.key());
        return earlier == null || isOver(earlier) ? fault : Fault.of(group.key(), earlier.refusal(), "");
    }

    private @Nullable Fault ownFault(Group group, GroupFacts facts) {
        Pings.Start running = facts.running();
        if (running != null && now.getEpochSecond() > runEndsBy(group, facts)) {
            return Fault.unfinished(
                    group.key(), running, runLimit(group), group.runs().pings().log());
        }
        Fault fault = facts.faultAt(nowNanos(), group);
        return fault != null || facts.lastSuccess() == 0
                ? fault
                : unmetBySuccess(group, facts)
                        .map(any -> Fault.ofGauge(
                                group, "its last success was at " + Instant.ofEpochSecond(facts.lastSuccess())))
                        .orElse(null);
    }

    /** Returns the time in Unix seconds from which a group has pushed without a success, if that is overdue. */
    Optional<Long> unmetBySuccess(Group group, GroupFacts facts) {
        long last = facts.lastSuccess();
        return scheduleOf(group.key().job(), facts.rule())
                .map(schedule -> schedule.after(last).with(graceOf(group.key())))
                .filter(due -> due.isOverdue(now))
                .map(due -> (last + due.expected()) / 2)
                .filter(from -> TimeUnit.NANOSECONDS.toSeconds(group.pushTimeNanos()) >= from);
    }

    private boolean isOver(RefusedGroups.Entry entry) {
        return entry.isExpired(nowNanos());
    }

    Optional<PushHistory> history(String job) {
        return Optional.ofNullable(histories.seek(job));
    }

    Optional<Due> learnedDue(String job) {
        PushHistory pushes = histories.seek(job);
        if (pushes == null) {
            return Optional.empty();
        }
        boolean hasLapsed = pushes.last() - pushes.first() < STRETCH_SECONDS
                && now.getEpochSecond() - pushes.last() > STRETCH_SECONDS;
        return hasLapsed ? Optional.empty() : histories.in(leaf -> leaf.derived(Learned.class, Learned::of).due);
    }

    /** Visits all jobs. It looks at each group once. */
    void forEach(Consumer<JobTally> action) {
        Set<String> withoutGroups = jobsBesideGroups();
        JobTally tally = null;
        // Keys are sorted by job first.
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            List<GroupFacts> facts = GroupFacts.of(leaf, rules);
            for (int i = 0; i < leaf.size(); i++) {
                String job = leaf.key(i).job();
                if (tally == null || !tally.name().equals(job)) {
                    finish(tally, action);
                    withoutGroups.remove(job);
                    tally = begin(job);
                }
                tally.add(leaf.value(i), GroupFacts.at(facts, i));
            }
        }
        finish(tally, action);
        withoutGroups.forEach(job -> finish(begin(job), action));
    }

    /** Visits at least the jobs that are failing or overdue. Each scrape does that, so it passes over plain groups. */
    void forEachSuspect(Consumer<JobTally> action) {
        if (rules.judgesAny()) {
            forEach(action);
            return;
        }
        Set<String> suspects = jobsBesideGroups();
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            List<GroupFacts> facts = GroupFacts.of(leaf, rules);
            for (int i = 0; i < facts.size(); i++) {
                if (facts.get(i).isSuspect()) {
                    suspects.add(leaf.key(i).job());
                }
            }
        }
        for (Leaf<String, PushHistory> leaf : view.history().jobs()) {
            List<Optional<Due>> due = leaf.derived(Learned.class, Learned::of).due;
            for (int i = 0; i < due.size(); i++) {
                if (due.get(i).isPresent() && due.get(i).get().isOverdue(now)) {
                    suspects.add(leaf.key(i));
                }
            }
        }
        suspects.forEach(job -> finish(tally(job, (group, facts) -> {}), action));
    }

    /** Returns the jobs that exist even if they have no group. */
    private Set<String> jobsBesideGroups() {
        Set<String> jobs = new HashSet<>(rules.document().expectedJobs());
        view.history().gone().byKey().forEachEntry((key, group) -> jobs.add(key.job()));
        view.history()
                .ledgers()
                .byJob()
                .forEachEntry((job, ledger) -> ledger.description().ifPresent(any -> jobs.add(job)));
        view.history().refused().byKey().forEachEntry((key, entry) -> jobs.add(key.job()));
        return jobs;
    }

    private JobTally begin(String job) {
        JobTally tally = new JobTally(this, job);
        refusedGroups(job).stream()
                .filter(entry -> view.byKey().get(entry.key()) == null)
                .forEach(entry -> tally.add(Fault.of(entry.key(), entry.refusal(), "")));
        return tally;
    }

    private List<RefusedGroups.Entry> refusedGroups(String job) {
        RefusedGroups refused = view.history().refused();
        return refused.byKey().isEmpty()
                ? List.of()
                : refused.ofJob(job).stream().filter(entry -> !isOver(entry)).toList();
    }

    private static void finish(@Nullable JobTally tally, Consumer<JobTally> action) {
        if (tally != null && tally.withGone().exists()) {
            action.accept(tally);
        }
    }

    private JobTally tally(String job, BiConsumer<Group, GroupFacts> forEachGroup) {
        JobTally tally = begin(job);
        visit(view.byKey(), job, forEachGroup.andThen(tally::add));
        return tally;
    }

    /** Returns the stored and the gone groups of a job. */
    List<JudgedGroup> groupsOf(String job) {
        List<JudgedGroup> all = new ArrayList<>(goneGroups(job));
        visit(view.byKey(), job, (group, facts) -> all.add(new JudgedGroup(group, facts, faultOf(group, facts))));
        return all;
    }

    /** The refusal of a push ends with its group. */
    List<JudgedGroup> goneGroups(String job) {
        if (view.history().gone().byKey().isEmpty()) {
            return List.of();
        }
        List<JudgedGroup> gone = new ArrayList<>();
        visit(view.history().gone().byKey(), job, (group, facts) -> {
            if (view.byKey().get(group.key()) == null) {
                Fault fault = ownFault(group, facts);
                gone.add(new JudgedGroup(
                        group, facts, fault == null || fault.cause() == Fault.Cause.REFUSED ? null : fault));
            }
        });
        return gone;
    }

    private void visit(SortedTree<GroupingKey, Group> groups, String job, BiConsumer<Group, GroupFacts> action) {
        GroupingKey key = groups.ceilingKey(GroupingKey.ofJob(job));
        while (key != null && key.job().equals(job)) {
            TreePath<GroupingKey, Group> slot = groups.slot(key);
            Leaf<GroupingKey, Group> leaf = Objects.requireNonNull(slot.leaf());
            List<GroupFacts> facts = GroupFacts.of(leaf, rules);
            int i = slot.position();
            for (; i < leaf.size() && leaf.key(i).job().equals(job); i++) {
                action.accept(leaf.value(i), GroupFacts.at(facts, i));
            }
            key = i < leaf.size() ? null : keyAfter(groups, leaf.key(i - 1));
        }
    }

    private static @Nullable GroupingKey keyAfter(SortedTree<GroupingKey, Group> groups, GroupingKey last) {
        List<GroupingKey> both = new ArrayList<>();
        groups.visitFrom(last, (key, group) -> both.add(key) && both.size() < 2);
        return both.size() < 2 ? null : both.get(1);
    }

    /** The history of a job has the runs of all its groups, and those of hidden groups would look successful. */
    boolean seesAllOf(String job) {
        return client.selectors(Right.SCRAPE).stream()
                .anyMatch(selector -> selector.matchers().stream()
                        .allMatch(matcher -> matcher.name().equals(GroupingKey.JOB) && matcher.matches(job)));
    }

    /** Returns the groups of a job that are in the trash. */
    List<Group> deletedGroups(String job) {
        return view
                .history()
                .trash()
                .byKey()
                .valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job))
                .stream()
                .map(DeletedGroup::group)
                .toList();
    }

    /** Returns a job with all details. */
    Job describe(String job) {
        RunStrip strip = new RunStrip(history(job).filter(any -> seesAllOf(job)), this);
        refusedGroups(job).forEach(strip::add);
        deletedGroups(job).forEach(strip::addDeleted);
        goneGroups(job).forEach(gone -> strip.add(gone.group(), gone.facts()));
        return tally(job, strip::add).withGone().job(strip);
    }
}
