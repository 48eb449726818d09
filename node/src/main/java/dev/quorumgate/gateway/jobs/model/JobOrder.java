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

        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The values by which a job is sorted.
     *
     * @param lastEventNanos the time of the job's latest failure, or of its last run if it is not failing
     */
    public record SortKey(String name, int rank, long lastEventNanos, long lastRunNanos) {}

    /** Returns the order by the given field, in that field's default direction. */
    public static JobOrder of(Sort sort) {
        return new JobOrder(sort, sort == Sort.LAST_RUN);
    }

    public Comparator<SortKey> comparator() {
        Comparator<SortKey> ascending = switch (sort) {
            case STATE ->
                (left, right) -> left.rank != right.rank
                        ? Integer.compare(left.rank, right.rank)
                        : Long.compare(right.lastEventNanos, left.lastEventNanos);
            case NAME -> Comparator.comparing(SortKey::name, String.CASE_INSENSITIVE_ORDER);
            case LAST_RUN -> Comparator.comparingLong(SortKey::lastRunNanos);
        };
        return (isDescending ? ascending.reversed() : ascending).thenComparing(SortKey::name);
    }
}
