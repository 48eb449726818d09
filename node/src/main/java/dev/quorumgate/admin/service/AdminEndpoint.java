package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.BoundedRpcExecutor;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.admin.service.members.MembershipCalls;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.common.grpc.DefaultDeadlineInterceptor;
import dev.quorumgate.common.grpc.ForwardingHeader;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.RulesFileSync;
import dev.quorumgate.gateway.telemetry.RefusalCounts;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.proto.admin.AddMemberRequest;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.ApplyRulesIfRequest;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import dev.quorumgate.proto.admin.BackupPart;
import dev.quorumgate.proto.admin.ClearAlarmsReply;
import dev.quorumgate.proto.admin.ClearAlarmsRequest;
import dev.quorumgate.proto.admin.CreateSnapshotReply;
import dev.quorumgate.proto.admin.CreateSnapshotRequest;
import dev.quorumgate.proto.admin.DeleteGroupsReply;
import dev.quorumgate.proto.admin.DeleteGroupsRequest;
import dev.quorumgate.proto.admin.DeleteSeriesReply;
import dev.quorumgate.proto.admin.DeleteSeriesRequest;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.DiagnoseRequest;
import dev.quorumgate.proto.admin.GetGroupRequest;
import dev.quorumgate.proto.admin.GetRulesReply;
import dev.quorumgate.proto.admin.GetRulesRequest;
import dev.quorumgate.proto.admin.GroupPart;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.HealthReply;
import dev.quorumgate.proto.admin.HealthRequest;
import dev.quorumgate.proto.admin.ListAlarmsReply;
import dev.quorumgate.proto.admin.ListAlarmsRequest;
import dev.quorumgate.proto.admin.ListDeletionsReply;
import dev.quorumgate.proto.admin.ListGroupsRequest;
import dev.quorumgate.proto.admin.ListJobsReply;
import dev.quorumgate.proto.admin.ListJobsRequest;
import dev.quorumgate.proto.admin.ListRefusedPushesReply;
import dev.quorumgate.proto.admin.ListRefusedPushesRequest;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.proto.admin.MembershipReply;
import dev.quorumgate.proto.admin.PauseJobReply;
import dev.quorumgate.proto.admin.PauseJobRequest;
import dev.quorumgate.proto.admin.PromoteMemberRequest;
import dev.quorumgate.proto.admin.PushBatchReply;
import dev.quorumgate.proto.admin.PushBatchRequest;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.proto.admin.RemoveMemberRequest;
import dev.quorumgate.proto.admin.ReplaceMemberRequest;
import dev.quorumgate.proto.admin.RestoreGroupsReply;
import dev.quorumgate.proto.admin.RestoreGroupsRequest;
import dev.quorumgate.proto.admin.RetireJobReply;
import dev.quorumgate.proto.admin.RetireJobRequest;
import dev.quorumgate.proto.admin.SaveBackupRequest;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import dev.quorumgate.proto.admin.TopReply;
import dev.quorumgate.proto.admin.TopRequest;
import dev.quorumgate.proto.admin.TransferLeadershipReply;
import dev.quorumgate.proto.admin.TransferLeadershipRequest;
import dev.quorumgate.proto.admin.TrashFilter;
import dev.quorumgate.proto.admin.VerifyReply;
import dev.quorumgate.proto.admin.VerifyRequest;
import dev.quorumgate.proto.admin.WipeReply;
import dev.quorumgate.proto.admin.WipeRequest;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** Implements the gRPC admin service by delegating each RPC to a handler class, such as {@link GroupCalls}. */
public final class AdminEndpoint extends AdminServiceGrpc.AdminServiceImplBase implements Closeable {
    private static final Duration LONG_RPC_TIMEOUT = Duration.ofHours(1);
    private static final Duration RULES_FILE_TIMEOUT = Duration.ofMinutes(2);

    private final ScheduledExecutorService deadlineTimer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "admin-deadlines");
        thread.setDaemon(true);
        return thread;
    });
    private final ClusterAdmin admin;
    private final JobEvaluators evaluators;
    private final BoundedRpcExecutor executor;
    private final CallForwarder forwarder;
    private final StatusCalls status;
    private final LeadershipCalls leadership;
    private final DrainCalls drains;
    private final SnapshotCalls snapshots;
    private final ReplicaVerifier verifier;
    private final AlarmCalls alarms;
    private final GroupCalls groups;
    private final SeriesCalls series;
    private final TrashCalls trash;
    private final JobCalls jobs;
    private final RulesCalls rules;
    private final PushCalls pushes;
    private final TopCalls top;
    private final BackupCalls backups;
    private final DiagnoseCalls diagnostics;
    private final MembershipCalls members;

    /**
     * Creates the admin service, without binding a port.
     *
     * @param refusals this node's counts of refused pushes
     * @param joinFlags this node's flags that a joining node must also use
     */
    public AdminEndpoint(
            ClusterAdmin admin,
            Membership membership,
            RpcChannels channels,
            StateReader reader,
            CommandAppender appender,
            PushService pushService,
            DeletionService deletions,
            JobEvaluators evaluators,
            RefusalCounts refusals,
            BackupSource backupSource,
            Supplier<HostDiagnostics> hostDiagnostics,
            List<String> joinFlags) {
        this.admin = admin;
        this.evaluators = evaluators;
        GrpcErrors errors = new GrpcErrors(admin::clusterId);
        executor = new BoundedRpcExecutor(errors);
        forwarder = new CallForwarder(admin, channels);
        status = new StatusCalls(admin);
        leadership = new LeadershipCalls(admin, forwarder);
        drains = new DrainCalls(admin);
        snapshots = new SnapshotCalls(admin, forwarder);
        verifier = new ReplicaVerifier(admin);
        alarms = new AlarmCalls(admin, forwarder);
        NameRules names = pushService.settings().nameRules();
        groups = new GroupCalls(admin, reader, evaluators, deletions, names);
        series = new SeriesCalls(reader, deletions, names);
        trash = new TrashCalls(reader, deletions);
        jobs = new JobCalls(admin, reader, evaluators, deletions);
        diagnostics = new DiagnoseCalls(admin, forwarder, reader, hostDiagnostics);
        rules = new RulesCalls(admin, reader, evaluators, appender, diagnostics);
        pushes = new PushCalls(pushService, errors);
        top = new TopCalls(admin, reader, new RefusedPushRanking(admin, forwarder, refusals));
        backups = new BackupCalls(backupSource);
        members = new MembershipCalls(
                admin, membership, joinFlags, deletions::trashBytesMax, diagnostics::fetchAuthConfig);
    }

    /**
     * Returns the gRPC service definition, with interceptors that apply deadlines, identify the operator and detect
     * forwarded calls.
     */
    public ServerServiceDefinition buildServiceDefinition() {
        Map<String, Duration> timeoutOverrides = Map.of(
                AdminServiceGrpc.getSaveBackupMethod().getFullMethodName(), LONG_RPC_TIMEOUT,
                AdminServiceGrpc.getAddMemberMethod().getFullMethodName(), LONG_RPC_TIMEOUT,
                AdminServiceGrpc.getReplaceMemberMethod().getFullMethodName(), LONG_RPC_TIMEOUT);
        return ServerInterceptors.intercept(
                this,
                new DefaultDeadlineInterceptor(timeoutOverrides, deadlineTimer),
                new OperatorIdentity(),
                new ForwardingHeader(() -> admin.self().id().toString()));
    }

    /** Returns an applier for {@code --rules.file}. It has its own log access, because that of clients waits for it. */
    public RulesFileSync.Applier newRulesApplier(StateReader reader, CommandAppender appender) {
        RulesCalls calls = new RulesCalls(admin, reader, evaluators, appender, diagnostics);
        return (rules, version, actor) ->
                calls.applyFile(rules, version, Client.forOperator(actor), CallDeadline.after(RULES_FILE_TIMEOUT));
    }

    @Override
    public void close() {
        executor.close();
        deadlineTimer.shutdownNow();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusReply> observer) {
        executor.runUnary(
                observer,
                deadline -> request.getClusterIdOnly() ? status.identifyCluster() : status.collectStatus(deadline));
    }

    @Override
    public void health(HealthRequest request, StreamObserver<HealthReply> observer) {
        executor.runUnary(observer, status::checkHealth);
    }

    @Override
    public void listAlarms(ListAlarmsRequest request, StreamObserver<ListAlarmsReply> observer) {
        executor.runUnary(observer, status::listAlarms);
    }

    @Override
    public void addMember(AddMemberRequest request, StreamObserver<MemberProgress> observer) {
        executor.runLongStreaming(
                observer,
                (deadline, out) -> forwarder.streamFromLeader(
                        AdminServiceGrpc.getAddMemberMethod(),
                        request,
                        deadline,
                        out,
                        (remaining, stream) -> members.add(request, remaining, stream)));
    }

    @Override
    public void promoteMember(PromoteMemberRequest request, StreamObserver<MembershipReply> observer) {
        executor.runUnary(
                observer,
                deadline -> forwarder.callLeader(
                        AdminServiceGrpc.getPromoteMemberMethod(),
                        request,
                        deadline,
                        remaining -> members.promote(request, remaining)));
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<MembershipReply> observer) {
        executor.runUnary(
                observer,
                deadline -> forwarder.callLeader(
                        AdminServiceGrpc.getRemoveMemberMethod(),
                        request,
                        deadline,
                        remaining -> members.remove(request, remaining)));
    }

    @Override
    public void replaceMember(ReplaceMemberRequest request, StreamObserver<MemberProgress> observer) {
        executor.runLongStreaming(
                observer,
                (deadline, out) -> forwarder.streamFromLeader(
                        AdminServiceGrpc.getReplaceMemberMethod(),
                        request,
                        deadline,
                        out,
                        (remaining, stream) -> members.replace(request, remaining, stream)));
    }

    @Override
    public void clearAlarms(ClearAlarmsRequest request, StreamObserver<ClearAlarmsReply> observer) {
        executor.runUnary(observer, deadline -> alarms.clear(request, deadline));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipReply> observer) {
        executor.runUnary(
                observer,
                deadline -> forwarder.callLeader(
                        AdminServiceGrpc.getTransferLeadershipMethod(),
                        request,
                        deadline,
                        remaining -> leadership.transfer(request, remaining)));
    }

    @Override
    public void setDrained(SetDrainedRequest request, StreamObserver<SetDrainedReply> observer) {
        executor.runUnary(
                observer,
                deadline -> forwarder.callMember(
                        request.getName(),
                        AdminServiceGrpc.getSetDrainedMethod(),
                        request,
                        deadline,
                        remaining -> drains.setDrained(request, remaining)));
    }

    @Override
    public void createSnapshot(CreateSnapshotRequest request, StreamObserver<CreateSnapshotReply> observer) {
        executor.runUnary(observer, deadline -> snapshots.createSnapshot(request, deadline));
    }

    @Override
    public void verify(VerifyRequest request, StreamObserver<VerifyReply> observer) {
        executor.runUnary(observer, deadline -> verifier.run(request.getDifferencesMax(), deadline));
    }

    @Override
    public void saveBackup(SaveBackupRequest request, StreamObserver<BackupPart> observer) {
        executor.runLongStreaming(observer, (deadline, out) -> {
            if (request.getName().isEmpty() || forwarder.isSelf(request.getName())) {
                backups.streamBackup(request.getAllowStale(), out);
            } else {
                forwarder.forwardStreaming(
                        forwarder.requireMember(request.getName()),
                        AdminServiceGrpc.getSaveBackupMethod(),
                        request,
                        deadline,
                        out);
            }
        });
    }

    @Override
    public void getRules(GetRulesRequest request, StreamObserver<GetRulesReply> observer) {
        executor.runUnary(observer, rules::get);
    }

    @Override
    public void applyRules(ApplyRulesRequest request, StreamObserver<ApplyRulesReply> observer) {
        executor.runUnary(observer, deadline -> rules.apply(request, OptionalLong.empty(), deadline));
    }

    @Override
    public void applyRulesIf(ApplyRulesIfRequest request, StreamObserver<ApplyRulesReply> observer) {
        executor.runUnary(
                observer,
                deadline -> rules.apply(request.getChange(), OptionalLong.of(request.getVersion()), deadline));
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<GroupSummary> observer) {
        executor.runStreaming(observer, (deadline, out) -> groups.list(request, deadline, out));
    }

    @Override
    public void streamGroup(GetGroupRequest request, StreamObserver<GroupPart> observer) {
        executor.runStreaming(observer, (deadline, out) -> groups.streamGroup(request, deadline, out));
    }

    @Override
    public void deleteGroups(DeleteGroupsRequest request, StreamObserver<DeleteGroupsReply> observer) {
        executor.runUnary(observer, deadline -> groups.delete(request, deadline));
    }

    @Override
    public void deleteSeries(DeleteSeriesRequest request, StreamObserver<DeleteSeriesReply> observer) {
        executor.runUnary(observer, deadline -> series.delete(request, deadline));
    }

    @Override
    public void listDeletions(TrashFilter request, StreamObserver<ListDeletionsReply> observer) {
        executor.runUnary(observer, deadline -> trash.list(request, deadline));
    }

    @Override
    public void restoreGroups(RestoreGroupsRequest request, StreamObserver<RestoreGroupsReply> observer) {
        executor.runUnary(observer, deadline -> trash.restore(request, deadline));
    }

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsReply> observer) {
        executor.runUnary(observer, deadline -> jobs.list(request, deadline));
    }

    @Override
    public void retireJob(RetireJobRequest request, StreamObserver<RetireJobReply> observer) {
        executor.runUnary(observer, deadline -> jobs.retire(request, deadline));
    }

    @Override
    public void pauseJob(PauseJobRequest request, StreamObserver<PauseJobReply> observer) {
        executor.runUnary(observer, deadline -> jobs.pause(request, deadline));
    }

    @Override
    public void listRefusedPushes(ListRefusedPushesRequest request, StreamObserver<ListRefusedPushesReply> observer) {
        executor.runUnary(observer, deadline -> jobs.listRefusedPushes(request, deadline));
    }

    @Override
    public void push(PushRequest request, StreamObserver<PushReply> observer) {
        executor.runUnary(observer, deadline -> pushes.push(request, deadline));
    }

    @Override
    public void pushBatch(PushBatchRequest request, StreamObserver<PushBatchReply> observer) {
        executor.runUnary(observer, deadline -> pushes.pushBatch(request, deadline));
    }

    @Override
    public void wipe(WipeRequest request, StreamObserver<WipeReply> observer) {
        executor.runUnary(observer, deadline -> groups.wipe(request, deadline));
    }

    @Override
    public void top(TopRequest request, StreamObserver<TopReply> observer) {
        executor.runUnary(observer, deadline -> top.rankGroupsAndJobs(request, deadline));
    }

    @Override
    public void diagnose(DiagnoseRequest request, StreamObserver<DiagnoseReply> observer) {
        executor.runUnary(observer, deadline -> diagnostics.diagnose(request, deadline));
    }
}
