package dev.quorumgate.http.query;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.delete.GroupDeletion;
import dev.quorumgate.gateway.delete.JobTarget;
import dev.quorumgate.gateway.delete.PauseRequest;
import dev.quorumgate.gateway.delete.Retirement;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.http.json.JobsV2;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.LocalPermissions;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Handles the {@code /api/v2} routes that list, retire and pause jobs, and list refused pushes. */
public final class JobRoutesV2 {
    private final LinearizableReads reads;
    private final JobEvaluators evaluators;
    private final Supplier<CompletableFuture<ClusterView>> memberReports;
    private final DeletionService deletions;
    private final StateReader reader;
    private final LocalPermissions localPermissions;

    public JobRoutesV2(
            LinearizableReads reads,
            JobEvaluators evaluators,
            Supplier<CompletableFuture<ClusterView>> memberReports,
            DeletionService deletions,
            StateReader reader,
            LocalPermissions localPermissions) {
        this.reads = reads;
        this.evaluators = evaluators;
        this.memberReports = memberReports;
        this.deletions = deletions;
        this.reader = reader;
        this.localPermissions = localPermissions;
    }

    public void listJobs(Context ctx) throws InvalidParameterException {
        JobQuery query = JobQuery.of(QueryParameters.of(ctx, JobQuery.parameterNames()));
        ctx.future(() -> memberReports
                .get()
                .thenCompose(members -> reads.respondForJob(ctx, query.job(), (view, out) -> {
                    JobEvaluator evaluator = evaluators.forQuery(view, Requests.permissions(ctx, view), Instant.now());
                    JobList jobs = query.findJobs(evaluator);
                    JsonResponse.stream(ctx, JobsV2.buildJobList(view, members, query, evaluator, jobs), out);
                })));
    }

    public void retire(Context ctx) throws InvalidParameterException {
        Parameters parameters = QueryParameters.of(
                ctx, JobTarget.JOB, JobTarget.CHECK, SelectorParser.PARAMETER, "dry_run", GroupDeletion.EXPECTED_COUNT);
        Retirement request = Retirement.of(
                parameters.singleValue(JobTarget.JOB).orElse(""),
                parameters.singleValue(JobTarget.CHECK),
                parameters.singleValue(SelectorParser.PARAMETER).stream().toList(),
                parameters.longValue(GroupDeletion.EXPECTED_COUNT, 0, Long.MAX_VALUE));
        Client client = Requests.clientOf(ctx);
        if (parameters.booleanValue("dry_run")) {
            ctx.future(() -> reads.respondUnfiltered(
                    ctx,
                    (view, out) -> JsonResponse.stream(
                            ctx,
                            JobsV2.buildRetirementPreview(view, deletions.previewRetirement(client, view, request)),
                            out)));
        } else {
            ctx.future(() -> reads.readThenMutate(
                            ctx, view -> deletions.retire(client, view, request, reader::readLinearizable))
                    .thenAccept(result -> JsonResponse.send(ctx, JobsV2.buildRetirementResult(result))));
        }
    }

    public void pause(Context ctx) throws InvalidParameterException {
        Parameters parameters =
                QueryParameters.of(ctx, JobTarget.JOB, JobTarget.CHECK, PauseRequest.DURATION, PauseRequest.NOTE);
        setPause(
                ctx,
                PauseRequest.pause(
                        parseTarget(parameters),
                        parameters.singleValue(PauseRequest.DURATION).orElse(""),
                        parameters.singleValue(PauseRequest.NOTE).orElse("")));
    }

    public void resume(Context ctx) throws InvalidParameterException {
        setPause(ctx, PauseRequest.resume(parseTarget(QueryParameters.of(ctx, JobTarget.JOB, JobTarget.CHECK))));
    }

    private static JobTarget parseTarget(Parameters parameters) throws InvalidParameterException {
        return new JobTarget(parameters.singleValue(JobTarget.JOB).orElse(""), parameters.singleValue(JobTarget.CHECK));
    }

    private void setPause(Context ctx, PauseRequest request) {
        Client client = Requests.clientOf(ctx);
        ctx.future(() -> reads.readThenMutate(ctx, view -> deletions.pause(client, view, request))
                .thenAccept(result -> JsonResponse.send(ctx, JobsV2.buildPauseResult(result))));
    }

    /**
     * Lists the refused pushes that the members report. Works without a quorum, because many pushes are rejected during
     * a loss of quorum.
     */
    public void listRefusedPushes(Context ctx) throws InvalidParameterException {
        String job = QueryParameters.of(ctx, "job").singleValue("job").orElse("");
        Permissions permissions = localPermissions.require(ctx);
        AccessControl.rejectIfDenied(permissions.checkForAnyGroup(Permission.SCRAPE));
        ctx.future(() -> memberReports
                .get()
                .thenAcceptAsync(
                        members -> JsonResponse.send(
                                ctx,
                                JobsV2.buildRefusedPushList(
                                        AccessControl.filterByPermission(permissions, members), job)),
                        Requests.threadPool(ctx)));
    }
}
