package dev.quorumgate.state.command;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** A notice for the client that an accepted command may not have had the intended effect. */
public sealed interface Hint {
    /** Returns whether a command was accepted with a hint of this kind. */
    static boolean isPresentIn(Class<? extends Hint> kind, Outcome outcome) {
        return outcome instanceof Outcome.Accepted accepted
                && accepted.hint().filter(kind::isInstance).isPresent();
    }

    /**
     * A deletion found no group with exactly the given labels.
     *
     * @param groupsOfJob the number of groups in the same job, capped at {@link #GROUPS_OF_JOB_MAX}
     */
    record NoSuchGroup(int groupsOfJob) implements Hint {
        public static final int GROUPS_OF_JOB_MAX = 1000;
    }

    /** Some deleted groups cannot be restored, because the trash had no capacity for them. */
    record NotRestorable(int groups) implements Hint {
        /** Returns the number of unrestorable groups that an outcome reports, or 0 if it lacks this hint. */
        public static int countIn(Outcome outcome) {
            return outcome instanceof Outcome.Accepted accepted
                            && accepted.hint().orElse(null) instanceof NotRestorable hint
                    ? hint.groups
                    : 0;
        }
    }

    /** A push had no effect, because a push with the same idempotency key was already aggregated. */
    record Repeated() implements Hint {
        public static final String SENTENCE =
                "a push with this Idempotency-Key was added before, so this one changed nothing";
    }

    /** A pushed metric was dropped, or was aggregated differently than its sender may expect. */
    record MetricNotice(String message) implements Hint {}

    /** Describes how an import interacts with totals that contain, or will contain, locally pushed counts. */
    enum OwnTotals implements Hint {
        /**
         * The local totals were pushed later and are kept, so they lack the imported counts. Rejected since log format
         * 13.
         */
        KEPT,
        /**
         * The local totals were pushed earlier and are replaced, so their counts are lost. Rejected since log format
         * 13.
         */
        REPLACED,
        ADDED_TO,
        /** The local totals are unchanged, because they already include an earlier import. */
        IMPORTED_BEFORE,
        /** The import was stored with labels that aggregation drops, so it remains separate from the local totals. */
        APART
    }

    /**
     * The effects of importing a group from a backup. An empty set means that the cluster already had all of the
     * group's data.
     */
    record FromBackup(Set<BackupEffect> effects) implements Hint {
        public FromBackup {
            // The order of Set.copyOf differs between processes.
            effects = Collections.unmodifiableSet(new TreeSet<>(effects));
        }
    }

    /** An effect of importing a group from a backup. The Raft log and the admin API use the constant names. */
    enum BackupEffect {
        /** The group, or some of its metrics, were restored with the backup's values. */
        STORED,
        /** The backup's counts were added to totals that were recreated after the backup. */
        ADDED,
        /** Runs were restored from the backup. */
        RUNS,
        /** Metrics were left unchanged, because they were pushed after the backup. */
        PUSHED_SINCE,
        /** Totals were left unchanged, because they were created before the backup. */
        TOTALS_KEPT,
        /** Summed gauges were left unchanged, because it is unknown whether they include the backup's values. */
        GAUGES_KEPT,
        /** The trash has a newer version of the group than the backup. */
        NEWER_IN_TRASH,
        /** This cluster has counted an OTLP process in full, whose earlier counts are in the backup too. */
        SENDERS_OVERLAP
    }

    /** An import did not change a group, because a local push is more recent. */
    record PushedSince() implements Hint {}

    /** An import did not recreate a group, because a local deletion is more recent. */
    record DeletedSince() implements Hint {}

    /** An import did not change a group, because the group already has the same metrics and timestamps. */
    record Unchanged() implements Hint {}

    /**
     * Two hosts keep overwriting the same group.
     *
     * @param otherHost the host that sent the previous push, or empty if the client may not see it
     */
    record AlternatingSources(String otherHost) implements Hint {}
}
