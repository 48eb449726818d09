package dev.quorumgate.http.query;

import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.gateway.request.Access;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.SeriesV2;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.view.Groups;
import io.javalin.http.Context;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Deletes series of one group. The path is not that of the group, so that an older node cannot delete the whole group instead. */
public final class SeriesRoutesV2 {
    private static final String BASE = "/api/v2/series";
    private static final String ACTION = "delete-series";
    private static final String EXACT = "exact";
    private static final String DRY_RUN = "dry_run";
    private static final String EXPECTED_COUNT = "expected_count";

    private final LinearizableReads reads;
    private final CommandAppender log;
    private final NameRules names;

    public SeriesRoutesV2(LinearizableReads reads, CommandAppender log, NameRules names) {
        this.reads = reads;
        this.log = log;
        this.names = names;
    }

    public void delete(Context ctx) throws InvalidParameterException {
        Parameters parameters = QueryParameters.of(ctx, SelectorParser.PARAMETER, EXACT, DRY_RUN, EXPECTED_COUNT);
        GroupingKey key = GroupingKeyPath.parse(Requests.path(ctx), BASE, names);
        String selector = parameters.one(SelectorParser.PARAMETER).orElse("");
        SeriesQuery query = SeriesQuery.of(key, selector, parameters.isOn(EXACT));
        OptionalLong expected = parameters.number(EXPECTED_COUNT, 0, Long.MAX_VALUE);
        if (parameters.isOn(DRY_RUN)) {
            ctx.future(() -> reads.answer(ctx, Right.DELETE, (groups, out) -> {
                Access.refuse(Requests.permissions(ctx, groups).denial(Right.DELETE, key));
                Access.refuse(Requests.permissions(ctx, groups).denial(Right.SCRAPE, key));
                JsonAnswer.stream(ctx, SeriesV2.wouldDelete(find(groups, key, query, expected)), out);
            }));
        } else {
            ctx.future(() -> reads.find(ctx, ACTION, groups -> {
                        requireRight(ctx, groups, key, selector);
                        if (expected.isPresent()) { // a wrong count would reveal series, and leave no trace
                            Access.refuse(Requests.permissions(ctx, groups).denial(Right.SCRAPE, key));
                        }
                        return find(groups, key, query, expected);
                    })
                    .thenCompose(found -> delete(ctx, found))
                    .thenAccept(deleted -> JsonAnswer.send(ctx, SeriesV2.deleted(deleted))));
        }
    }

    /** No command reaches the log without the right, so the denial is logged here. */
    private static void requireRight(Context ctx, Groups groups, GroupingKey key, String selector) {
        Optional<String> denial = Requests.permissions(ctx, groups).denial(Right.DELETE, key);
        if (denial.isPresent()) {
            AuditLog.Action action = new AuditLog.Action(ACTION, selector + " in " + key);
            AuditLog.write(Requests.client(ctx).actor(), action, AuditLog.DENIED, 0);
        }
        Access.refuse(denial);
    }

    private CompletableFuture<Outcome.SeriesChanged> delete(Context ctx, SeriesQuery.Found found) {
        return found.count() == 0
                ? CompletableFuture.completedFuture(new Outcome.SeriesChanged(0, 0, 0))
                : log.append(Requests.client(ctx), found.deletion()).thenApply(SeriesQuery::deletedBy);
    }

    private static SeriesQuery.Found find(Groups groups, GroupingKey key, SeriesQuery query, OptionalLong expected) {
        SeriesQuery.Found found;
        try {
            found = query.find(groups).orElseThrow(() -> RequestException.noGroup(key));
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
        if (expected.orElse(found.count()) != found.count()) {
            throw new RequestException(
                            Reason.UNEXPECTED_COUNT,
                            found.count() + " series match, which is not the expected count; nothing was deleted")
                    .with("matching", found.count());
        }
        return found;
    }
}
