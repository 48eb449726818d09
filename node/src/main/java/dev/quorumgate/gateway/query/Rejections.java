package dev.quorumgate.gateway.query;

import dev.quorumgate.state.command.Outcome;

/** The HTTP form of a command that the cluster has refused. The admin port reports pushes in the same way. */
public final class Rejections {
    private Rejections() {}

    public static int status(Outcome.Rejected rejected) {
        return switch (rejected.cause()) {
            case INCONSISTENT, LIMIT, NOT_ADDABLE -> 400;
            case DENIED -> 403;
            case TOO_LARGE -> 413;
            case KEY_REUSED -> 422;
            case RULE_LIMIT -> 429;
        };
    }

    public static String text(Outcome.Rejected rejected) {
        return status(rejected) == 400 ? Outcome.Rejected.WORDS + ": " + rejected.reason() : rejected.reason();
    }
}
