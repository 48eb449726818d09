package dev.quorumgate.gateway.jobs.model;

import java.util.Comparator;
import java.util.Locale;

/** The order of a job list. Ties are sorted by name, so the order is total. */
public record JobOrder(Sort sort, boolean isDescending) {
    public static final JobOrder PROBLEMS_FIRST = of(Sort.STATE);

    /** The field by which jobs are sorted. */
    public enum Sort {
        /** Sorts failing and overdue jobs first, and then by the most recent failure or run. */
        STATE,
        NAME,
        LAST_RUN;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The values by which a job is sorted.
     *
     * @param latestNanos the time of the job's latest failure, or of its last run if it is not failing
     */
    public record Place(String name, int rank, long latestNanos, long lastRunNanos) {}

    /** Returns the order by the given field, in that field's default direction. */
    public static JobOrder of(Sort sort) {
        return new JobOrder(sort, sort == Sort.LAST_RUN);
    }

    public Comparator<Place> comparator() {
        Comparator<Place> ascending = switch (sort) {
            case STATE ->
                (one, other) -> one.rank != other.rank
                        ? Integer.compare(one.rank, other.rank)
                        : Long.compare(other.latestNanos, one.latestNanos);
            case NAME -> Comparator.comparing(Place::name, String.CASE_INSENSITIVE_ORDER);
            case LAST_RUN -> Comparator.comparingLong(Place::lastRunNanos);
        };
        return (isDescending ? ascending.reversed() : ascending).thenComparing(Place::name);
    }
}
