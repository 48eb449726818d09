package dev.quorumgate.gateway.audit;

import dev.quorumgate.cluster.log.CommandSteps;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes one line for each action, on the node that carries it out. {@code docs/security.md} lists the fields. */
public final class AuditLog {
    private static final String BEGUN = "begun";
    public static final String DONE = "done";
    public static final String DENIED = "denied";
    public static final String UNKNOWN = "unknown";

    private static final Logger logger = LoggerFactory.getLogger(AuditLog.class);

    private AuditLog() {}

    /** The name of an action, and its object. */
    public record Action(String name, String detail) {}

    /** Writes a line, with the number of groups, series, rules or members. */
    public static void write(Actor actor, Action action, String result, long count) {
        logger.atLevel(action.name.equals("wipe") || !result.equals(DONE) ? Level.WARN : Level.INFO)
                .addKeyValue("action", action.name)
                .addKeyValue("user", actor.user())
                .addKeyValue("source", actor.source())
                .addKeyValue("result", result)
                .addKeyValue("count", count)
                .addKeyValue("detail", action.detail)
                .log("audit");
    }

    /**
     * Carries out a command like {@link CommandSteps#run}, and returns its outcome after it was logged. Pushes are not logged. Each step may be the
     * last one that this node sees. So each part of a command with keys gets a line, and so does the beginning of any other command in steps.
     *
     * @param writer runs the logger, which may block
     */
    public static CompletableFuture<Outcome> run(
            Actor actor,
            Command command,
            Function<Command, CompletableFuture<Outcome>> appendFirst,
            Function<Command, CompletableFuture<Outcome>> appendLater,
            Executor writer) {
        if (command instanceof Command.ForKeys) {
            return CommandSteps.run(
                    command,
                    part -> watch(actor, part, appendFirst.apply(part), writer),
                    part -> watch(actor, part, appendLater.apply(part), writer));
        }
        Optional<Action> action = command.match(CommandActions.INSTANCE);
        if (action.isEmpty()) {
            return appendFirst.apply(command);
        }
        Function<Command, CompletableFuture<Outcome>> begin = first -> appendFirst
                .apply(first)
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            if (outcome instanceof Outcome.Unfinished) {
                                write(actor, action.get(), BEGUN, 0);
                            }
                        },
                        writer);
        return watch(actor, command, CommandSteps.run(command, begin, appendLater), writer);
    }

    private static CompletableFuture<Outcome> watch(
            Actor actor, Command command, CompletableFuture<Outcome> outcome, Executor writer) {
        return command.match(CommandActions.INSTANCE)
                .map(action -> outcome.whenCompleteAsync(
                        (known, failure) -> {
                            if (failure == null) {
                                completed(actor, action, command, Outcome.Unfinished.effectOf(known));
                            } else if (Futures.cause(failure) instanceof OutcomeUnknownException) {
                                write(actor, action, UNKNOWN, 0);
                            }
                        },
                        writer))
                .orElse(outcome);
    }

    private static void completed(Actor actor, Action action, Command command, Outcome outcome) {
        if (Outcome.Rejected.isDenial(outcome)) {
            write(actor, action, DENIED, 0);
        } else if (command instanceof Command.SetRules change) {
            write(actor, action, DONE, change.rules().selectors().count());
        } else if (outcome instanceof Outcome.Restored restored) {
            write(actor, action, DONE, restored.groups());
        } else if (outcome instanceof Outcome.SeriesChanged changed && changed.series() > 0) {
            write(actor, action, DONE, changed.series());
        } else if (outcome instanceof Outcome.Stopped stopped) {
            write(actor, action, DONE, stopped.soFar().series());
        } else if (outcome instanceof Outcome.Accepted accepted
                && (accepted.deletedGroups() > 0 || command instanceof Command.Wipe)) {
            write(actor, action, DONE, accepted.deletedGroups());
        }
    }
}
