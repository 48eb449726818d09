package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import java.util.List;
import java.util.Optional;

/** The result of applying one command, which is the same on every replica. */
public sealed interface Outcome {
    /** The outcome of an accepted command that has no details to report. */
    Outcome ACCEPTED = new Accepted(0, Optional.empty());

    /**
     * The command was accepted.
     *
     * @param deletedGroups the number of groups that a deletion or wipe removed
     */
    record Accepted(long deletedGroups, Optional<Hint> hint) implements Outcome {
        /** Returns the outcome of a deletion, with a hint if some of the groups did not fit in the trash. */
        public static Outcome ofDeletion(long groups, int notRestorable) {
            return new Accepted(
                    groups, notRestorable == 0 ? Optional.empty() : Optional.of(new Hint.NotRestorable(notRestorable)));
        }
    }

    /** The categories of reasons for rejecting a command. */
    enum Cause {
        /** The command is internally inconsistent, or conflicts with stored data. */
        INCONSISTENT,
        /** A limit on stored data or on selector matching work would be exceeded. */
        LIMIT,
        /** The groups that a rule matches would exceed the rule's limit. */
        RULE_LIMIT,
        /** The group or the request would exceed a limit by itself, so deleting other groups does not help. */
        TOO_LARGE,
        /** The pushed values cannot be added to the stored ones. */
        NOT_ADDABLE,
        /** The idempotency key was already used for a push with different metrics. */
        KEY_REUSED,
        /** The client lacks a required permission. */
        DENIED
    }

    /**
     * The command was rejected. At most one group's failure time and reason have changed.
     *
     * @param reason the error message, which starts with the Pushgateway's wording and has no trailing newline
     * @param position the zero-based index of the rejected push within its command
     */
    record Rejected(Cause cause, Reason reason, int position) implements Outcome {
        /** The Pushgateway's prefix for rejection messages, which users search for. */
        public static final String MESSAGE_PREFIX = "pushed metrics are invalid or inconsistent with existing metrics";

        public static Outcome permissionDenied(String reason) {
            return new Rejected(Cause.DENIED, Reason.ofInput(reason, "permission denied"), 0);
        }

        /**
         * Returns the rejection in an outcome, including the cause of a {@link PartiallyApplied} outcome, or empty if
         * the command was not rejected.
         */
        public static Optional<Rejected> from(Outcome outcome) {
            if (outcome instanceof PartiallyApplied stopped) {
                return Optional.of(stopped.refusal);
            }
            return outcome instanceof Rejected rejected ? Optional.of(rejected) : Optional.empty();
        }

        /** Returns whether a command was rejected because its client lacks a permission. */
        public static boolean isPermissionDenied(Outcome outcome) {
            return outcome instanceof Rejected rejected && rejected.cause == Cause.DENIED;
        }
    }

    /**
     * Nothing was deleted, because the number of matching groups differed from the expected count.
     *
     * @param matchCount the actual number of matching groups
     */
    record UnexpectedCount(long matchCount) implements Outcome {}

    /**
     * The result of a {@link Command.Restore}.
     *
     * @param reason why the first skipped group was skipped, or empty if no group was skipped
     */
    record Restored(long groups, long skipped, Reason reason) implements Outcome {
        public static final Restored NOTHING = new Restored(0, 0, Reason.NONE);

        public Restored plus(Restored later) {
            return new Restored(groups + later.groups, skipped + later.skipped, skipped > 0 ? reason : later.reason);
        }
    }

    /**
     * The result of a {@link Command.ChangeSeries} or a {@link Command.RestoreSeries}.
     *
     * @param deletionId the ID under which the trash stores the deleted series
     * @param lost the number of deleted series that did not fit in the trash, or of series that were not restored
     *     because of a newer push
     */
    record SeriesChanged(long deletionId, long series, long lost) implements Outcome {
        public SeriesChanged plus(SeriesChanged later) {
            return new SeriesChanged(deletionId, series + later.series, lost + later.lost);
        }
    }

    /**
     * Some data points of a {@link Command.Export} were rejected, or caused warnings.
     *
     * @param cause the cause of the first rejection
     * @param evictedSenderPoints the number of rejected points whose sender may have been evicted
     */
    record Exported(RefusedPoints refused, Cause cause, long evictedSenderPoints, List<Warning> warnings)
            implements Outcome {}

    /** The command had no effect, because it was based on rules that are no longer current. */
    record RulesOutdated() implements Outcome {}

    /**
     * An export must be retried, because its job has no room in the sender table for a new process, or for a metric
     * that has grown. The other metrics of a known process were stored.
     */
    record SendersFull() implements Outcome {
        public static final String REASON = "the job uses more than its share of the memory for OTLP senders, which is"
                + " nearly full; send fewer series or deltas, or give the nodes more memory";
    }

    /**
     * A deletion or restore of series that spans several log entries was rejected after some entries had taken effect.
     * Only {@code MultiEntryCommandRunner} returns this outcome, so it has no serialized form.
     */
    record PartiallyApplied(SeriesChanged partialOutcome, Rejected refusal) implements Outcome {}

    /**
     * The batch was retried so late that it is unknown whether an earlier attempt was applied. The retry was not
     * applied.
     */
    record RetryTooLate() implements Outcome {}

    /**
     * The command had no effect, because its log entry's work budget was used up or the {@code Backlog} was full. The
     * proposing node retries it.
     */
    record Deferred() implements Outcome {}

    /**
     * The command has started, and needs further log entries, which {@code MultiEntryCommandRunner} appends.
     *
     * @param id the operation ID that the further entries refer to
     * @param itemsDone the number of {@linkplain Command.Chunked items} processed, if the command has items
     * @param partialOutcome the outcome for the processed items
     */
    record Unfinished(long id, int itemsDone, Outcome partialOutcome) implements Outcome {
        /** Returns the effect of a command so far, whether it is finished or not. */
        public static Outcome outcomeSoFar(Outcome outcome) {
            return outcome instanceof Unfinished unfinished ? unfinished.partialOutcome : outcome;
        }

        public static Outcome pausedInBacklog(long id) {
            return new Unfinished(id, 0, ACCEPTED);
        }
    }
}
