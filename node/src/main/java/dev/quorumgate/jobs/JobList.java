package dev.quorumgate.jobs;

import dev.quorumgate.groups.Group;
import dev.quorumgate.groups.Groups;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The jobs of a view, with their states at one moment. */
public final class JobList {
    private final List<Job> jobs;

    private JobList(List<Job> jobs) {
        this.jobs = jobs;
    }

    /**
     * Looks at each group once.
     *
     * @param isWanted selects jobs by name
     */
    public static JobList of(Groups view, FailingGroups failing, Predicate<String> isWanted, Instant now) {
        Map<String, Totals> byJob = new LinkedHashMap<>();
        view.byKey().forEachEntry((key, group) -> {
            if (isWanted.test(key.job())) {
                Totals totals = byJob.computeIfAbsent(key.job(), any -> new Totals());
                totals.groups++;
                totals.pushTimeNanos = Math.max(totals.pushTimeNanos, group.pushTimeNanos());
                failing.of(group).ifPresent(totals::add);
            }
        });
        failing.forEachMissing((key, failure) -> {
            if (isWanted.test(key.job())) {
                byJob.computeIfAbsent(key.job(), any -> new Totals()).add(failure);
            }
        });
        Map<String, Schedule> schedules = Schedules.of(view);
        List<Job> jobs = new ArrayList<>(byJob.size());
        byJob.forEach((name, totals) -> jobs.add(totals.job(name, Optional.ofNullable(schedules.get(name)), now)));
        return new JobList(jobs);
    }

    /** Returns the jobs in a state; all of them without one. */
    public JobList in(Optional<Job.State> state) {
        return state.isEmpty()
                ? this
                : new JobList(
                        jobs.stream().filter(job -> job.state() == state.get()).toList());
    }

    public int size() {
        return jobs.size();
    }

    public int count(Job.State state) {
        return in(Optional.of(state)).size();
    }

    /** Returns a part of the list, in which problems come first, and then the latest pushes. */
    public List<Job> page(long offset, long limit) {
        return jobs.stream().sorted(Job.ORDER).skip(offset).limit(limit).toList();
    }

    private static final class Totals {
        int groups;
        int failingGroups;
        long pushTimeNanos;
        Group.Failure failure = Group.Failure.NEVER;

        void add(Group.Failure another) {
            failingGroups++;
            failure = FailingGroups.later(failure, another);
        }

        Job job(String name, Optional<Schedule> schedule, Instant now) {
            Job.State state = failingGroups > 0
                    ? Job.State.FAILING
                    : schedule.map(known -> now.isAfter(known.due()) ? Job.State.OVERDUE : Job.State.OK)
                            .orElse(Job.State.NEW);
            return new Job(
                    name,
                    state,
                    groups,
                    failingGroups,
                    pushTimeNanos,
                    schedule,
                    failingGroups > 0 ? Optional.of(failure) : Optional.empty());
        }
    }
}
