package dev.quorumgate.http.query;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.delete.GroupDeletion;
import dev.quorumgate.gateway.delete.Retirement;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.http.json.JobsV2;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Handles the {@code /api/v2} routes that list jobs, retire jobs, and list refused pushes. */
public final class JobRoutesV2 {
    private final LinearizableReads reads;
    private final Supplier<CompletableFuture<ClusterView>> survey;
    private final DeletionService deletions;
    private final StateReader reader;

    public JobRoutesV2(
            LinearizableReads reads,
            Supplier<CompletableFuture<ClusterView>> survey,
            DeletionService deletions,
            StateReader reader) {
        this.reads = reads;
        this.survey = survey;
        this.deletions = deletions;
        this.reader = reader;
    }

    public void jobs(Context ctx) throws InvalidParameterException {
        JobQuery query = JobQuery.of(QueryParameters.of(ctx, JobQuery.parameters()));
        ctx.future(() -> survey.get()
                .thenCompose(members -> reads.answer(ctx, (groups, out) -> {
                    JobEvaluator judge = new JobEvaluator(groups, Requests.permissions(ctx, groups), Instant.now());
                    JobList jobs = query.jobs(judge);
                    JsonResponse.stream(ctx, JobsV2.jobs(groups, members, query, judge, jobs), out);
                })));
    }

    public void retire(Context ctx) throws InvalidParameterException {
        Parameters parameters =
                QueryParameters.of(ctx, Retirement.JOB, Retirement.CHECK, "dry_run", GroupDeletion.EXPECTED_COUNT);
        Retirement request = new Retirement(
                parameters.one(Retirement.JOB).orElse(""),
                parameters.one(Retirement.CHECK),
                parameters.number(GroupDeletion.EXPECTED_COUNT, 0, Long.MAX_VALUE));
        Client client = Requests.client(ctx);
        if (parameters.isOn("dry_run")) {
            ctx.future(() -> reads.answerFromAll(
                    ctx,
                    (view, out) -> JsonResponse.stream(
                            ctx, JobsV2.wouldRetire(view, deletions.previewRetirement(client, view, request)), out)));
        } else {
            ctx.future(() -> reads.change(ctx, view -> deletions.retire(client, view, request, reader::linearizable))
                    .thenAccept(done -> JsonResponse.send(ctx, JobsV2.retired(done))));
        }
    }

    /**
     * Lists the refused pushes that the members report. Works without a quorum, because many pushes are rejected during
     * a loss of quorum.
     */
    public void refusedPushes(Context ctx) throws InvalidParameterException {
        String job = QueryParameters.of(ctx, "job").one("job").orElse("");
        Permissions client = reads.permissions(ctx);
        AccessControl.refuse(client.denialForAny(Permission.SCRAPE));
        ctx.future(() -> survey.get()
                .thenAcceptAsync(
                        members -> JsonResponse.send(
                                ctx, JobsV2.refusedPushes(AccessControl.permitted(client, members), job)),
                        Requests.pool(ctx)));
    }
}
