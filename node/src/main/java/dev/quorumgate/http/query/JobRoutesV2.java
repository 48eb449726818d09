package dev.quorumgate.http.query;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.gateway.jobs.JobJudge;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.request.Access;
import dev.quorumgate.http.json.JobsV2;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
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

    public void jobs(Context ctx) throws InvalidParameterException {
        JobQuery query = JobQuery.of(QueryParameters.of(ctx, JobQuery.parameters()));
        ctx.future(() -> survey.get()
                .thenCompose(members -> reads.answer(ctx, (groups, out) -> {
                    JobList jobs = query.jobs(new JobJudge(groups, Requests.permissions(ctx, groups), Instant.now()));
                    JsonAnswer.stream(ctx, JobsV2.jobs(groups, members, query, jobs), out);
                })));
    }

    /** Needs no majority, because that is when many pushes are refused. */
    public void refusedPushes(Context ctx) throws InvalidParameterException {
        String job = QueryParameters.of(ctx, "job").one("job").orElse("");
        Permissions client = reads.permissions(ctx);
        Access.refuse(client.denialForAny(Right.SCRAPE));
        ctx.future(() -> survey.get()
                .thenAcceptAsync(
                        members -> JsonAnswer.send(ctx, JobsV2.refusedPushes(Access.permitted(client, members), job)),
                        Requests.pool(ctx)));
    }
}
