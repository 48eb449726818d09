package dev.quorumgate.gateway.jobs;

import dev.quorumgate.state.view.Group;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/**
 * All groups with the same value of the label {@code job}.
 *
 * @param groups number of stored groups; 0 if all pushes were refused
 * @param failingGroups number of groups whose last push was refused, stored or not
 * @param pushTimeNanos time of the last successful push in Unix nanoseconds; 0 for never
 * @param schedule empty while there are too few runs to judge
 * @param failure the latest one of the failing groups
 */
public record Job(
        String name,
        State state,
        int groups,
        int failingGroups,
        long pushTimeNanos,
        Optional<Schedule> schedule,
        Optional<Group.Failure> failure) {
    /** Problems first, then the latest push. */
    static final Comparator<Job> ORDER = Comparator.<Job>comparingInt(job -> job.state.rank)
            .thenComparingLong(job -> -job.latestNanos())
            .thenComparing(Job::name);

    /** The first of these that applies. */
    public enum State {
        FAILING(0),
        OVERDUE(1),
        NEW(2),
        OK(2);

        private final int rank;

        State(int rank) {
            this.rank = rank;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Job with(Optional<Schedule> known) {
        return new Job(name, state, groups, failingGroups, pushTimeNanos, known, failure);
    }

    private long latestNanos() {
        return failure.isPresent() ? failure.get().timeNanos() : pushTimeNanos;
    }
}
