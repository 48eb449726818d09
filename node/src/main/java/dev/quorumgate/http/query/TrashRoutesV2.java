package dev.quorumgate.http.query;

import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.Search;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.query.TrashRestore;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.TrashV2;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.TooMuchToMatchException;
import dev.quorumgate.state.view.Groups;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Lists and restores deleted groups and series. */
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

    public void list(Context ctx) throws InvalidParameterException {
        TrashQuery query =
                TrashQuery.of(QueryParameters.of(ctx, Search.PARAMETER, TrashQuery.DELETION, TrashQuery.MAX_AGE));
        ctx.future(() ->
                reads.answer(ctx, (groups, out) -> JsonAnswer.stream(ctx, TrashV2.list(find(groups, query)), out)));
    }

    public void restore(Context ctx) throws InvalidParameterException {
        Parameters parameters = QueryParameters.of(ctx, Search.PARAMETER, TrashQuery.DELETION, TrashQuery.MAX_AGE, ALL);
        TrashQuery query = TrashQuery.of(parameters);
        if (!parameters.isOn(ALL) && query.selectsAll()) {
            throw new InvalidParameterException(
                    ALL, "select groups with search, deletion or max_age_seconds, or set all=true");
        }
        ctx.future(() ->
                reads.find(ctx, "restore", groups -> find(groups, query)).thenCompose(found -> restore(ctx, found)));
    }

    private CompletableFuture<Void> restore(Context ctx, TrashQuery.Found found) {
        Client client = Requests.client(ctx);
        return TrashRestore.run(found, rules, command -> log.append(client, command))
                .thenAccept(result -> JsonAnswer.send(ctx, TrashV2.restored(result, found.pushedAgain())));
    }

    private static TrashQuery.Found find(Groups groups, TrashQuery query) {
        try {
            return query.find(groups, Instant.now());
        } catch (TooMuchToMatchException e) {
            throw new RequestException(Reason.MALFORMED, String.valueOf(e.getMessage()))
                    .with("parameter", Search.PARAMETER);
        }
    }
}
