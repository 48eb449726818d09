package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import java.util.List;
import java.util.Optional;

/** The replicated decision about one command. */
public sealed interface Outcome {
    /** The command was accepted, without details. */
    Outcome ACCEPTED = new Accepted(0, Optional.empty());

    /**
     * The command was accepted.
     *
     * @param deletedGroups number of groups that a deletion or wipe removed
     */
    record Accepted(long deletedGroups, Optional<Hint> hint) implements Outcome {
        /** Returns the outcome of a deletion, for some of whose groups the trash may have had no room. */
        public static Outcome deleted(long groups, int notRestorable) {
            return new Accepted(
                    groups, notRestorable == 0 ? Optional.empty() : Optional.of(new Hint.NotRestorable(notRestorable)));
        }
    }

    /** The kind of reason for a refusal. */
    enum Cause {
        /** The command contradicts itself or stored data. */
        INCONSISTENT,
        /** A limit on stored data or on the time of a selection would be exceeded. */
        LIMIT,
        /** The groups of a rule would exceed its limit. */
        RULE_LIMIT,
        /** The group or the request would exceed a limit by itself, so deleting other groups does not help. */
        TOO_LARGE,
        /** The pushed values cannot be added to the stored ones. */
        NOT_ADDABLE,
        /** The idempotency key belongs to a push with other metrics. */
        KEY_REUSED,
        /** The client lacks a right. */
        DENIED
    }

    /**
     * The command was refused. At most, the failure time and reason of one group have changed.
     *
     * @param reason the mistake, beginning with the text of the Pushgateway, without a line feed at the end
     * @param position position of the refused push in its command, from 0
     */
    record Rejected(Cause cause, String reason, int position) implements Outcome {
        /** The text of the Pushgateway before the reason. Users search for it. */
        public static final String WORDS = "pushed metrics are invalid or inconsistent with existing metrics";

        public static Outcome denied(String reason) {
            return new Rejected(Cause.DENIED, reason, 0);
        }

        /** Returns the refusal of a command, also if it was {@link Stopped} after some steps; empty if it was not refused. */
        public static Optional<Rejected> in(Outcome outcome) {
            if (outcome instanceof Stopped stopped) {
                return Optional.of(stopped.refusal);
            }
            return outcome instanceof Rejected rejected ? Optional.of(rejected) : Optional.empty();
        }

        /** Returns whether a command was refused because its client lacks a right. */
        public static boolean isDenial(Outcome outcome) {
            return outcome instanceof Rejected rejected && rejected.cause == Cause.DENIED;
        }
    }

    /**
     * Another number of groups matched than a deletion expected, and nothing was deleted.
     *
     * @param matching number of groups that match
     */
    record UnexpectedCount(long matching) implements Outcome {}

    /**
     * The result of a {@link Command.Restore}.
     *
     * @param reason why the first of the skipped groups was skipped; empty if there is none
     */
    record Restored(long groups, long skipped, String reason) implements Outcome {
        public static final Restored NOTHING = new Restored(0, 0, "");

        public Restored plus(Restored later) {
            return new Restored(groups + later.groups, skipped + later.skipped, skipped > 0 ? reason : later.reason);
        }
    }

    /**
     * The result of a {@link Command.ChangeSeries} or a {@link Command.RestoreSeries}.
     *
     * @param deletion the id under which the trash has deleted series
     * @param lost the number of deleted series for which the trash had no room, or of those that were not restored because of a newer push
     */
    record SeriesChanged(long deletion, long series, long lost) implements Outcome {
        public SeriesChanged plus(SeriesChanged later) {
            return new SeriesChanged(deletion, series + later.series, lost + later.lost);
        }
    }

    /**
     * Some points of a {@link Command.Export} were refused, or are in doubt.
     *
     * @param cause that of the first one
     * @param forgotten the number of refused points whose sender may have been forgotten
     */
    record Exported(RefusedPoints refused, Cause cause, long forgotten, List<Warning> warnings) implements Outcome {}

    /** The command had no effect, because its proposer has used other rules than the present ones. */
    record Outdated() implements Outcome {}

    /** A command with series was refused after some of its steps. Only {@code MultiEntryCommandRunner} returns it, so the log has no form of it. */
    record Stopped(SeriesChanged soFar, Rejected refusal) implements Outcome {}

    /** The batch was sent again so late that it is unknown whether it was applied before. It was not applied now. */
    record Forgotten() implements Outcome {}

    /** The command had no effect, because its entry or the {@code Backlog} had no room for its work. Its node sends it again. */
    record Deferred() implements Outcome {}

    /**
     * The command has begun, and needs further entries. {@code MultiEntryCommandRunner} appends them.
     *
     * @param id identifies the command in these
     * @param keysDone number of its {@linkplain Command.InParts items} that it is done with, if it has any
     * @param soFar the outcome for these items
     */
    record Unfinished(long id, int keysDone, Outcome soFar) implements Outcome {
        /** Returns the effect of a command so far, whether it is finished or not. */
        public static Outcome effectOf(Outcome outcome) {
            return outcome instanceof Unfinished unfinished ? unfinished.soFar : outcome;
        }

        public static Outcome inBacklog(long id) {
            return new Unfinished(id, 0, ACCEPTED);
        }
    }
}
