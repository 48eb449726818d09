package dev.quorumgate.http.query;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.http.auth.AccessControl;
import dev.quorumgate.http.json.JobsV2;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.InvalidParameterException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lists jobs, and the pushes that the members have refused. */
public final class JobRoutesV2 {
    private final LinearizableReads reads;
    private final Supplier<CompletableFuture<ClusterView>> survey;

    public JobRoutesV2(LinearizableReads reads, Supplier<CompletableFuture<ClusterView>> survey) {
        this.reads = reads;
        this.survey = survey;
    }

    CompletableFuture<Void> jobs(Exchange exchange, RequestPath path) {
        try {
            JobQuery query = JobQuery.of(QueryParameters.of(exchange, JobQuery.parameters()));
            return survey.get()
                    .thenCompose(members -> reads.answer(
                            exchange,
                            (groups, out) -> JsonAnswer.stream(
                                    exchange,
                                    JobsV2.jobs(
                                            groups,
                                            AccessControl.permitted(
                                                    AccessControl.permissions(exchange, groups), members),
                                            query,
                                            Instant.now()),
                                    out)));
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    /** Needs no majority, because that is when many pushes are refused. */
    CompletableFuture<Void> refusedPushes(Exchange exchange, RequestPath path) {
        try {
            String job = QueryParameters.of(exchange, "job").one("job").orElse("");
            Permissions client = reads.permissions(exchange);
            AccessControl.refuse(client.denialForAny(Right.SCRAPE));
            return survey.get()
                    .thenAcceptAsync(
                            members -> Answer.unchecked(() -> JsonAnswer.send(
                                    exchange, JobsV2.refusedPushes(AccessControl.permitted(client, members), job))),
                            exchange.pool());
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }
}
