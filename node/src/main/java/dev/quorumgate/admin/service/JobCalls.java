package dev.quorumgate.admin.service;

import com.google.protobuf.ByteString;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.delete.JobTarget;
import dev.quorumgate.gateway.delete.PauseRequest;
import dev.quorumgate.gateway.delete.Retirement;
import dev.quorumgate.gateway.jobs.GroupingHints;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.http.json.JobsV2;
import dev.quorumgate.proto.admin.JobSummary;
import dev.quorumgate.proto.admin.ListJobsReply;
import dev.quorumgate.proto.admin.ListJobsRequest;
import dev.quorumgate.proto.admin.ListRefusedPushesReply;
import dev.quorumgate.proto.admin.ListRefusedPushesRequest;
import dev.quorumgate.proto.admin.PauseJobReply;
import dev.quorumgate.proto.admin.PauseJobRequest;
import dev.quorumgate.proto.admin.RetireJobReply;
import dev.quorumgate.proto.admin.RetireJobRequest;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Handles the RPCs that list, retire and pause jobs, and list the refused pushes of all members. */
final class JobCalls {
    private static final int PREVIEW_GROUPS_MAX = 20;
    private static final int PAGE_BYTES = 2 << 20;
    private static final int JSON_BYTES_MAX = 8 << 20;

    private final ClusterAdmin admin;
    private final StateReader reader;
    private final JobEvaluators evaluators;
    private final DeletionService deletions;

    JobCalls(ClusterAdmin admin, StateReader reader, JobEvaluators evaluators, DeletionService deletions) {
        this.admin = admin;
        this.reader = reader;
        this.evaluators = evaluators;
        this.deletions = deletions;
    }

    ListJobsReply list(ListJobsRequest request, CallDeadline deadline) throws Exception {
        JobQuery query = parseQuery(request);
        ClusterView members = deadline.await(admin.collectReports());
        StateView view = deadline.await(reader.readLinearizable());
        JobEvaluator evaluator = evaluators.forQuery(view, Permissions.ALL, Instant.now());
        JobList jobs = query.findJobs(evaluator);
        ListJobsReply.Builder reply = ListJobsReply.newBuilder()
                .setTotal(jobs.size())
                .addAllSilent(members.unreachableMemberNames())
                .setAppliedIndex(view.position().appliedIndex());
        if (request.getWithGroupingWarnings()) {
            reply.addAllGroupingWarnings(GroupingHints.findWarnings(evaluator));
        }
        long bytes = 0;
        for (Job job : JobsV2.selectPage(query, evaluator, jobs)) {
            ByteString json = request.getWithJson() ? toJson(job) : ByteString.EMPTY;
            reply.addJobs(toSummary(job).toBuilder().setJson(json));
            bytes += json.size();
            if (bytes > PAGE_BYTES) {
                break;
            }
        }
        return reply.build();
    }

    /**
     * Serializes a job as JSON, or returns empty bytes if the JSON reaches the size limit. The limit is needed because
     * each run repeats its group's labels, which can be very long.
     */
    private static ByteString toJson(Job job) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (count < JSON_BYTES_MAX) {
                    super.write(bytes, offset, Math.min(length, JSON_BYTES_MAX - count));
                }
            }
        };
        JobsV2.buildJobEntry(job).writeTo(out);
        return out.size() < JSON_BYTES_MAX ? ByteString.copyFrom(out.toByteArray()) : ByteString.EMPTY;
    }

    RetireJobReply retire(RetireJobRequest request, CallDeadline deadline) throws Exception {
        Retirement retirement = Retirement.of(
                request.getJob(),
                request.hasCheck() ? Optional.of(request.getCheck()) : Optional.empty(),
                request.getMatch().isEmpty() ? List.of() : List.of(request.getMatch()),
                request.hasExpectedCount() ? OptionalLong.of(request.getExpectedCount()) : OptionalLong.empty());
        RetireJobReply.Builder reply = RetireJobReply.newBuilder();
        if (request.getDryRun()) {
            Retirement.Preview preview = deletions.previewRetirement(
                    OperatorIdentity.currentClient(), deadline.await(reader.readLinearizable()), retirement);
            preview.keys().stream()
                    .limit(PREVIEW_GROUPS_MAX)
                    .forEach(key -> reply.addMatchingBuilder().addAllLabels(GroupKeys.toProto(key)));
            return reply.setGroups(preview.keys().size())
                    .addAllWarnings(preview.warnings())
                    .build();
        }
        Retirement.Result result = deadline.await(deletions.retire(
                OperatorIdentity.currentClient(),
                deadline.await(reader.readLinearizable()),
                retirement,
                reader::readLinearizable));
        return reply.setGroups(result.groups())
                .setNotRestorable(result.notRestorable())
                .setDeletion(result.deletionId().orElse(0))
                .addAllWarnings(result.warnings())
                .build();
    }

    PauseJobReply pause(PauseJobRequest request, CallDeadline deadline) throws Exception {
        JobTarget target = new JobTarget(
                request.getJob(), request.hasCheck() ? Optional.of(request.getCheck()) : Optional.empty());
        PauseRequest pause = request.hasDuration()
                ? PauseRequest.pause(target, request.getDuration(), request.getNote())
                : PauseRequest.resume(target);
        PauseRequest.Result result = deadline.await(
                deletions.pause(OperatorIdentity.currentClient(), deadline.await(reader.readLinearizable()), pause));
        return PauseJobReply.newBuilder()
                .setChecks(result.checks())
                .setUntilNanos(
                        ChronoUnit.NANOS.between(Instant.EPOCH, result.until().orElse(Instant.EPOCH)))
                .build();
    }

    ListRefusedPushesReply listRefusedPushes(ListRefusedPushesRequest request, CallDeadline deadline) throws Exception {
        ClusterView members = deadline.await(admin.collectReports());
        ListRefusedPushesReply.Builder reply =
                ListRefusedPushesReply.newBuilder().addAllSilent(members.unreachableMemberNames());
        members.refusedPushes(request.getJob())
                .forEach(push -> reply.addPushes(push.toProto().toBuilder().clearTypedReason()));
        return reply.build();
    }

    /** Converts the request to a job query, with the same validation as the HTTP API. */
    private static JobQuery parseQuery(ListJobsRequest request) throws InvalidParameterException {
        Map<String, List<String>> parameters = new HashMap<>();
        parameters.put("job", List.of(request.getJob()));
        parameters.put("search", List.of(request.getSearch()));
        parameters.put("state", List.of(request.getState()));
        parameters.put("offset", List.of(Integer.toString(request.getOffset())));
        parameters.put("limit", List.of(request.getLimit() == 0 ? "" : Integer.toString(request.getLimit())));
        parameters.values().removeIf(value -> value.contains(""));
        return JobQuery.of(Parameters.of(parameters, JobQuery.parameterNames()));
    }

    private static JobSummary toSummary(Job job) {
        JobSummary.Builder summary = JobSummary.newBuilder()
                .setJob(job.name())
                .setDisplayName(job.displayName())
                .setState(job.state().lowerCaseName())
                .setGroups(job.groupCount())
                .setFailingGroups(job.failingCheckCount())
                .setPushNanos(job.pushTimeNanos());
        job.failure()
                .ifPresent(failure -> summary.setFailureReason(failure.reason())
                        .setFailureCause(failure.cause().lowerCaseName())
                        .addAllFailureLabels(GroupKeys.toProto(failure.key())));
        job.lastOutput().map(FailureCause::output).ifPresent(summary::setLastOutput);
        job.expectation()
                .ifPresent(expectation -> summary.setIntervalSeconds(
                                expectation.schedule().interval().toSeconds())
                        .setRegular(expectation.schedule().isRegular())
                        .setNextNanos(TimeUnit.SECONDS.toNanos(expectation.due().expected()))
                        .setDueNanos(TimeUnit.SECONDS.toNanos(expectation.due().overdue())));
        job.expectation()
                .flatMap(Job.Expectation::cron)
                .ifPresent(cron -> summary.setCron(cron.cron().toString())
                        .setTimezone(cron.zone().getId()));
        summary.setJudgedGroups(job.overdueChecks().evaluatedCount())
                .setOverdueGroups(job.overdueChecks().count());
        job.overdueChecks()
                .oldest()
                .forEach(group -> summary.addFirstOverdueBuilder()
                        .addAllLabels(GroupKeys.toProto(group.key()))
                        .setPushNanos(group.lastRunNanos()));
        for (PastRun run : job.runs()) {
            JobSummary.Run.Builder runSummary = summary.addRunsBuilder()
                    .setResult(run.result().lowerCaseName())
                    .setTimeNanos(ChronoUnit.NANOS.between(Instant.EPOCH, run.time()));
            run.duration().map(Duration::toNanos).ifPresent(runSummary::setDurationNanos);
        }
        job.warnings().forEach(each -> summary.addWarnings(each.warning().formatMessage()));
        job.flapping()
                .forEach(each -> summary.addWarnings(
                        each.reason() + " on " + Utf16.truncate(each.key().toString(), 200)));
        job.pingSettings()
                .ifPresent(description -> summary.setDescription("a ping from " + description.source() + " set "
                        + RuleKey.describe(description.settings()) + " at "
                        + Instant.ofEpochSecond(0, description.sinceNanos()).truncatedTo(ChronoUnit.SECONDS)
                        + "; a rule would override this"));
        job.suggestedRule().ifPresent(summary::setSuggestedRule);
        return summary.build();
    }
}
