package dev.quorumgate.state.view;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Outcome;

/** The cause of a refused push. {@code reason} is the error message for the client. */
public record Refusal(Outcome.Cause cause, Reason reason) {

    /**
     * Converts this refusal to a command outcome.
     *
     * @param position the index of the refused push within its command, or 0 for other commands
     */
    public Outcome.Rejected toOutcome(int position) {
        return new Outcome.Rejected(cause, reason, position);
    }

    public static Refusal from(NotAddableException e) {
        return new Refusal(e.isTooLarge() ? Outcome.Cause.TOO_LARGE : Outcome.Cause.NOT_ADDABLE, e.reason());
    }

    /**
     * Returns the refusal for an exceeded work limit. Rethrows the exception if the command had a reduced limit, so
     * that the whole command is deferred instead.
     */
    public static Refusal from(EntryWorkLimiter.LimitExceededException exceeded, EntryWorkLimiter work) {
        if (work.hasReducedLimit()) {
            throw exceeded;
        }
        return new Refusal(
                Outcome.Cause.TOO_LARGE,
                Reason.of(
                        "the request needs so much work that it would delay all other pushes: %s",
                        Reason.ofPublic(describeCause(exceeded.kind()))));
    }

    private static String describeCause(EntryWorkLimiter.Kind kind) {
        return switch (kind) {
            case GROUPS ->
                "the groups that it writes or replaces have too many metric names; send fewer groups at a time";
            case RULES ->
                "matching it against the rules takes too long; send fewer groups at a time, or use fewer regular expressions in the rules";
            case COMPARISONS ->
                "its series have the grouping labels of too many other groups of the job, and are compared with each; send fewer series at a time, or give them other labels or another job";
            case TOTALS ->
                "the totals that it adds to have too many buckets or series; send fewer groups or series at a time";
            case SENDERS -> "its process has exported too many cumulative series; use fewer attributes, or send deltas";
        };
    }
}
