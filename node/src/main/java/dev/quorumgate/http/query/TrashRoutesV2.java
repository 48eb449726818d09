package dev.quorumgate.http.query;

import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.Search;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.http.json.TrashV2;
import dev.quorumgate.http.push.CommandAppender;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.TooMuchToMatchException;
import dev.quorumgate.state.view.Groups;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Lists and restores deleted groups. */
public final class TrashRoutesV2 {

    private static final String ALL = "all";

    private final LinearizableReads reads;
    private final CommandAppender log;
    private final PushRules rules;

    /** @param rules what restored groups are checked against */
    public TrashRoutesV2(LinearizableReads reads, CommandAppender log, PushRules rules) {
        this.reads = reads;
        this.log = log;
        this.rules = rules;
    }

    CompletableFuture<Void> list(Exchange exchange, RequestPath path) {
        try {
            TrashQuery query = TrashQuery.of(
                    QueryParameters.of(exchange, Search.PARAMETER, TrashQuery.DELETION, TrashQuery.MAX_AGE));
            return reads.answer(
                    exchange, (groups, out) -> JsonAnswer.stream(exchange, TrashV2.list(find(groups, query)), out));
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    CompletableFuture<Void> restore(Exchange exchange, RequestPath path) {
        TrashQuery query = restoreQuery(exchange);
        return reads.find(exchange, "restore", groups -> find(groups, query))
                .thenCompose(found -> log.append(exchange, Command.Restore.of(found.groups(), rules))
                        .thenAccept(result -> answer(exchange, (Outcome.Restored) result, found.pushedAgain())));
    }

    private static TrashQuery restoreQuery(Exchange exchange) {
        Parameters parameters =
                QueryParameters.of(exchange, Search.PARAMETER, TrashQuery.DELETION, TrashQuery.MAX_AGE, ALL);
        try {
            TrashQuery query = TrashQuery.of(parameters);
            if (!parameters.isOn(ALL) && query.selectsAll()) {
                throw new InvalidParameterException(
                        ALL, "select groups with search, deletion or max_age_seconds, or set all=true");
            }
            return query;
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    private static void answer(Exchange exchange, Outcome.Restored result, int pushedAgain) {
        Answer.unchecked(() -> JsonAnswer.send(exchange, TrashV2.restored(result, pushedAgain)));
    }

    private static TrashQuery.Found find(Groups groups, TrashQuery query) {
        try {
            return query.find(groups, Instant.now());
        } catch (TooMuchToMatchException e) {
            throw new RequestException(400, String.valueOf(e.getMessage())).with("parameter", Search.PARAMETER);
        }
    }
}
