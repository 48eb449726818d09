package dev.quorumgate.state.command;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** An observation about an accepted command, which may not have had the intended effect. */
public sealed interface Hint {
    /** Returns whether a command was accepted with a hint of this kind. */
    static boolean isGiven(Class<? extends Hint> kind, Outcome outcome) {
        return outcome instanceof Outcome.Accepted accepted
                && accepted.hint().filter(kind::isInstance).isPresent();
    }

    /**
     * No group had exactly the labels of a deletion.
     *
     * @param groupsOfJob number of groups with the same job, counted up to {@link #GROUPS_OF_JOB_MAX}
     */
    record NoSuchGroup(int groupsOfJob) implements Hint {
        public static final int GROUPS_OF_JOB_MAX = 1000;
    }

    /** The trash had no room for this number of the deleted groups. */
    record NotRestorable(int groups) implements Hint {
        /** Returns the number in an outcome; 0 without this hint. */
        public static int in(Outcome outcome) {
            return outcome instanceof Outcome.Accepted accepted
                            && accepted.hint().orElse(null) instanceof NotRestorable lost
                    ? lost.groups
                    : 0;
        }
    }

    /** A push had no effect, because one with the same idempotency key was added before. */
    record Repeated() implements Hint {
        public static final String SENTENCE =
                "a push with this Idempotency-Key was added before, so this one changed nothing";
    }

    /** A metric of a push was dropped, or was combined in another way than its sender may expect. */
    record Treatment(String sentence) implements Hint {}

    /** An import has met totals with counts that were pushed here, or will meet them. */
    enum OwnTotals implements Hint {
        /** They were pushed later, so the imported counts are missing. */
        KEPT,
        /** They were pushed earlier, and their counts are lost. */
        REPLACED,
        ADDED_TO,
        /** They stay as they are, because they have the counts of an earlier import. */
        IMPORTED_BEFORE,
        /** The import was stored with labels that pushes lose, so it stands apart from their totals. */
        APART
    }

    /** What the import of a group from a backup did. Without any effect, the cluster had all of it already. */
    record FromBackup(Set<BackupEffect> effects) implements Hint {
        public FromBackup {
            // The order of Set.copyOf differs between processes.
            effects = Collections.unmodifiableSet(new TreeSet<>(effects));
        }
    }

    /** The log and the admin port use these names. */
    enum BackupEffect {
        /** The group, or metrics of it, came back as the backup has them. */
        STORED,
        /** Counts were added to totals that began again after the backup. */
        ADDED,
        /** Runs came back. */
        RUNS,
        /** Metrics stay as they are, because they were pushed after the backup. */
        PUSHED_SINCE,
        /** Totals stay as they are, because they began before the backup. */
        TOTALS_KEPT,
        /** Summed gauges stay as they are, because it is unknown whether they include the saved values. */
        GAUGES_KEPT,
        /** The trash has a later state of the group. */
        NEWER_IN_TRASH
    }

    /** An import did not change a group, because the group was pushed here later. */
    record PushedSince() implements Hint {}

    /** An import did not bring a group back, because the group was deleted here later. */
    record DeletedSince() implements Hint {}

    /** An import did not change a group, because the group has these metrics and times already. */
    record Unchanged() implements Hint {}

    /**
     * Two hosts replace a group in turn.
     *
     * @param otherHost the host that pushed before
     */
    record AlternatingSources(String otherHost) implements Hint {}
}
