package dev.quorumgate.http.query;

import dev.quorumgate.http.auth.AccessControl;
import dev.quorumgate.http.json.PushReport;
import dev.quorumgate.http.push.CommandAppender;
import dev.quorumgate.http.push.HintHeader;
import dev.quorumgate.http.push.PushMonitor;
import dev.quorumgate.http.push.PushReader;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Pushes to several groups in one request: all of them take effect, or none. Or a trial of that. */
public final class MultiPushHandler implements Route {
    private static final String DRY_RUN = "dry_run";
    private static final String JSON_ALONE = "expected Content-Type: application/json; see /api/v2/openapi.json";

    private final PushReader reader;
    private final LinearizableReads reads;
    private final CommandAppender log;
    private final PushMonitor monitor;

    public MultiPushHandler(PushReader reader, LinearizableReads reads, CommandAppender log, PushMonitor monitor) {
        this.reader = reader;
        this.reads = reads;
        this.log = log;
        this.monitor = monitor;
    }

    @Override
    public CompletableFuture<Void> handle(Exchange exchange, RequestPath path) {
        return isDryRun(exchange) ? attempt(exchange) : monitor.watch(exchange, () -> push(exchange));
    }

    private CompletableFuture<Void> attempt(Exchange exchange) {
        return commands(exchange).thenCompose(commands -> {
            requireConsistent(commands);
            List<Command.Push> pushes = pushes(commands);
            return reads.answerFromAll(exchange, (groups, out) -> {
                Permissions client = AccessControl.permissions(exchange, groups);
                pushes.forEach(push -> AccessControl.refuse(client.denial(Right.PUSH, push.key())));
                JsonAnswer.stream(exchange, PushReport.tried(groups, pushes, reader.names()), out);
            });
        });
    }

    private CompletableFuture<Void> push(Exchange exchange) {
        return commands(exchange).thenCompose(commands -> {
            Command last = commands.get(commands.size() - 1);
            // A push that contradicts itself moves the failure time of its group, as if it had been sent by itself.
            return log.append(
                            exchange,
                            last instanceof Command.RecordFailure ? last : new Command.PushGroups(pushes(commands)))
                    .thenAccept(outcome -> answer(exchange, commands, outcome));
        });
    }

    private void answer(Exchange exchange, List<Command> commands, Outcome outcome) {
        requireConsistent(commands);
        List<Command.Push> pushes = pushes(commands);
        if (outcome instanceof Outcome.Rejected rejected) {
            throw refusal(pushes.get(rejected.position()).key(), rejected);
        }
        HintHeader.add(exchange, pushes.get(0).key(), outcome);
        Answer.unchecked(() -> JsonAnswer.send(exchange, PushReport.stored(pushes, reader.names())));
    }

    private static void requireConsistent(List<Command> commands) {
        int last = commands.size() - 1;
        if (commands.get(last) instanceof Command.RecordFailure failure) {
            throw refusal(failure.key(), new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), last));
        }
    }

    private CompletableFuture<List<Command>> commands(Exchange exchange) {
        String type = exchange.header("Content-Type").split(";", 2)[0].strip();
        return type.equalsIgnoreCase(JsonAnswer.JSON)
                ? reader.commands(exchange)
                : CompletableFuture.failedFuture(new RequestException(415, JSON_ALONE));
    }

    private static List<Command.Push> pushes(List<Command> commands) {
        return commands.stream().map(Command.Push.class::cast).toList();
    }

    private static boolean isDryRun(Exchange exchange) {
        try {
            return QueryParameters.of(exchange, DRY_RUN).isOn(DRY_RUN);
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    private static RequestException refusal(GroupingKey key, Outcome.Rejected rejected) {
        String where = "; this is push " + rejected.position() + " of the request, to " + key
                + ", and none of its pushes was stored";
        return PushReader.refusal(
                        new Outcome.Rejected(rejected.cause(), rejected.reason() + where, rejected.position()))
                .with("push", rejected.position())
                .with("group", key.asMap());
    }
}
