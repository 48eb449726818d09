package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Judges the jobs and groups of a view at one moment. The result depends on nothing else, so all nodes agree. For one thread. */
public final class JobJudge {
    private final Groups view;
    private final Permissions client;
    private final Instant now;
    private final JobRules rules;

    /** The place of the history that was needed last. Lists ask for the jobs in their order, so the next one needs no search. */
    private @Nullable Leaf<String, PushHistory> lastLeaf;

    private int lastPosition;

    /** When each job in a leaf is due by its history; empty if there are too few runs. Only the leaves of jobs that have pushed are computed again. */
    private record Learned(List<Optional<Due>> due) {
        static Learned of(Leaf<String, PushHistory> leaf) {
            return new Learned(IntStream.range(0, leaf.size())
                    .mapToObj(leaf::value)
                    .map(history -> LearnedSchedule.of(history).map(schedule -> schedule.after(history.last())))
                    .toList());
        }
    }

    /** @param view has only the groups that the client may scrape */
    public JobJudge(Groups view, Permissions client, Instant now) {
        this.view = view;
        this.client = client;
        this.now = now;
        this.rules = new JobRules(view.rules());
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

    boolean maySee(int rule) {
        return client.may(Right.SCRAPE, rules.keyOf(rule));
    }

    /** Returns why a group is failing; empty if it is not. */
    public Optional<Fault> faultOf(Group group) {
        return Optional.ofNullable(faultOf(group, GroupFacts.of(group, rules)));
    }

    /** Returns when a group should have run, if it is judged by itself and is overdue by its own schedule. */
    public Optional<Instant> missedRunOf(Group group) {
        GroupFacts facts = GroupFacts.of(group, rules);
        return Optional.ofNullable(facts.ownDue())
                .filter(due -> due.notBefore(facts.runEndsBy()).isOverdue(now))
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
        Fault fault = facts.faultAt(now, group);
        SortedTree<GroupingKey, RefusedGroups.Entry> refused =
                view.history().refused().byKey();
        RefusedGroups.Entry earlier = fault != null || refused.isEmpty() ? null : refused.get(group.key());
        return earlier == null || isOver(earlier) ? fault : Fault.of(group.key(), earlier.refusal(), "");
    }

    private boolean isOver(RefusedGroups.Entry entry) {
        return entry.isExpired(ChronoUnit.NANOS.between(Instant.EPOCH, now));
    }

    Optional<PushHistory> history(String job) {
        return Optional.ofNullable(view.history().jobs().get(job));
    }

    Optional<Schedule> learned(String job) {
        return history(job).flatMap(LearnedSchedule::of).map(Schedule.class::cast);
    }

    Optional<Due> learnedDue(String job) {
        Leaf<String, PushHistory> leaf = lastLeaf;
        if (leaf == null
                || ++lastPosition >= leaf.size()
                || !leaf.key(lastPosition).equals(job)) {
            TreePath<String, PushHistory> slot = view.history().jobs().slot(job);
            leaf = slot.value() == null ? null : slot.leaf();
            lastLeaf = leaf;
            lastPosition = leaf == null ? 0 : slot.position();
        }
        return leaf == null
                ? Optional.empty()
                : leaf.derived(Learned.class, Learned::of).due.get(lastPosition);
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
                if (facts.get(i).faultAt(now, leaf.value(i)) != null) {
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
        Set<String> jobs = new HashSet<>(rules.document().scheduledJobs());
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
        if (tally != null && tally.exists()) {
            action.accept(tally);
        }
    }

    private JobTally tally(String job, BiConsumer<Group, GroupFacts> forEachGroup) {
        JobTally tally = begin(job);
        GroupingKey key = view.byKey().ceilingKey(GroupingKey.ofJob(job));
        while (key != null && key.job().equals(job)) {
            TreePath<GroupingKey, Group> slot = view.byKey().slot(key);
            Leaf<GroupingKey, Group> leaf = Objects.requireNonNull(slot.leaf());
            List<GroupFacts> facts = GroupFacts.of(leaf, rules);
            int i = slot.position();
            for (; i < leaf.size() && leaf.key(i).job().equals(job); i++) {
                GroupFacts ofGroup = GroupFacts.at(facts, i);
                tally.add(leaf.value(i), ofGroup);
                forEachGroup.accept(leaf.value(i), ofGroup);
            }
            key = i < leaf.size() ? null : keyAfter(leaf.key(i - 1));
        }
        return tally;
    }

    private @Nullable GroupingKey keyAfter(GroupingKey last) {
        List<GroupingKey> both = new ArrayList<>();
        view.byKey().visitFrom(last, (key, group) -> both.add(key) && both.size() < 2);
        return both.size() < 2 ? null : both.get(1);
    }

    /** The history of a job has the runs of all its groups, and those of hidden groups would look successful. */
    private boolean seesAllOf(String job) {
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
        RunStrip strip = new RunStrip(history(job).filter(any -> seesAllOf(job)), rules, now);
        refusedGroups(job).forEach(strip::add);
        deletedGroups(job).forEach(strip::addDeleted);
        return tally(job, strip::add).job(strip);
    }
}
