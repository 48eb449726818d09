package dev.quorumgate.state.view;

import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Outcome;

/** Why a push is refused. {@code reason} is the text for the client. */
public record Refusal(Outcome.Cause cause, String reason) {
    public static final Refusal TOO_MUCH_WORK = new Refusal(
            Outcome.Cause.TOO_LARGE,
            "the request needs so much work that it would delay all other pushes; send fewer groups or series at a time, such as half of them. The work grows"
                    + " with the number of metric names, the number of series that are added up and the size of their metric, the regular expressions in the"
                    + " rules, and the other groups of the job that could have the same series");

    /** Returns the outcome of a command whose push at this position is refused. Other commands have the position 0. */
    public Outcome.Rejected ofPushAt(int position) {
        return new Outcome.Rejected(cause, reason, position);
    }

    public static Refusal because(NotAddableException e) {
        return new Refusal(
                e.isTooLarge() ? Outcome.Cause.TOO_LARGE : Outcome.Cause.NOT_ADDABLE, String.valueOf(e.getMessage()));
    }

    /** Returns the refusal for too much work. A light command is not refused, but deferred as a whole, so its exception is thrown again. */
    public static Refusal because(EntryWork.ExceededException exceeded, EntryWork work) {
        if (work.isLight()) {
            throw exceeded;
        }
        return TOO_MUCH_WORK;
    }
}
