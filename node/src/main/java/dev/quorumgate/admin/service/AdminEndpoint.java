package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.BoundedRpcExecutor;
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
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.CommandAppender;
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
import dev.quorumgate.proto.admin.GetGroupReply;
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
import dev.quorumgate.proto.admin.PromoteMemberRequest;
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
    private static final Duration LONG = Duration.ofHours(1);

    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "admin-deadlines");
        thread.setDaemon(true);
        return thread;
    });
    private final ClusterAdmin admin;
    private final BoundedRpcExecutor budget;
    private final CallForwarder forwarding;
    private final StatusCalls status;
    private final LeadershipCalls leadership;
    private final DrainCalls drains;
    private final SnapshotCalls state;
    private final ReplicaVerifier verification;
    private final AlarmCalls alarms;
    private final GroupCalls groups;
    private final SeriesCalls series;
    private final TrashCalls trash;
    private final JobCalls jobs;
    private final RulesCalls rules;
    private final PushCalls pushes;
    private final TopCalls top;
    private final BackupCalls backups;
    private final DiagnoseCalls diagnosis;
    private final MembershipCalls members;

    /**
     * Creates the admin service, without binding a port.
     *
     * @param refusals this node's counts of refused pushes
     * @param flagsOfNewNodes this node's flags that a joining node must also use
     */
    public AdminEndpoint(
            ClusterAdmin admin,
            Membership membership,
            RpcChannels channels,
            StateReader reader,
            CommandAppender appender,
            PushService pushService,
            DeletionService deletions,
            RefusalCounts refusals,
            BackupSource backupSource,
            Supplier<HostDiagnostics> surroundings,
            List<String> flagsOfNewNodes) {
        this.admin = admin;
        budget = new BoundedRpcExecutor(new GrpcErrors(admin::clusterId));
        forwarding = new CallForwarder(admin, channels);
        status = new StatusCalls(admin);
        leadership = new LeadershipCalls(admin, forwarding);
        drains = new DrainCalls(admin);
        state = new SnapshotCalls(admin, forwarding);
        verification = new ReplicaVerifier(admin);
        alarms = new AlarmCalls(admin, forwarding, verification);
        NameRules names = pushService.settings().names();
        groups = new GroupCalls(admin, reader, deletions, names);
        series = new SeriesCalls(reader, deletions, names);
        trash = new TrashCalls(reader, deletions);
        jobs = new JobCalls(admin, reader, deletions);
        diagnosis = new DiagnoseCalls(admin, forwarding, reader, surroundings);
        rules = new RulesCalls(reader, appender, diagnosis);
        pushes = new PushCalls(pushService);
        top = new TopCalls(admin, reader, new RefusedJobs(admin, forwarding, refusals));
        backups = new BackupCalls(backupSource);
        members = new MembershipCalls(admin, membership, flagsOfNewNodes, deletions::trashBytesMax);
    }

    /**
     * Returns the gRPC service definition, with interceptors that apply deadlines, identify the operator and detect
     * forwarded calls.
     */
    public ServerServiceDefinition definition() {
        Map<String, Duration> longer = Map.of(
                AdminServiceGrpc.getSaveBackupMethod().getFullMethodName(), LONG,
                AdminServiceGrpc.getAddMemberMethod().getFullMethodName(), LONG,
                AdminServiceGrpc.getReplaceMemberMethod().getFullMethodName(), LONG);
        return ServerInterceptors.intercept(
                this,
                new DefaultDeadlineInterceptor(longer, clock),
                new OperatorIdentity(),
                new ForwardingHeader(() -> admin.self().id().toString()));
    }

    @Override
    public void close() {
        budget.close();
        clock.shutdownNow();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusReply> observer) {
        budget.answer(observer, status::status);
    }

    @Override
    public void health(HealthRequest request, StreamObserver<HealthReply> observer) {
        budget.answer(observer, status::health);
    }

    @Override
    public void listAlarms(ListAlarmsRequest request, StreamObserver<ListAlarmsReply> observer) {
        budget.answer(observer, status::alarms);
    }

    @Override
    public void addMember(AddMemberRequest request, StreamObserver<MemberProgress> observer) {
        budget.streamLong(
                observer,
                (deadline, out) -> forwarding.streamedByLeader(
                        AdminServiceGrpc.getAddMemberMethod(),
                        request,
                        deadline,
                        out,
                        (left, here) -> members.add(request, left, here)));
    }

    @Override
    public void promoteMember(PromoteMemberRequest request, StreamObserver<MembershipReply> observer) {
        budget.answer(
                observer,
                deadline -> forwarding.byLeader(
                        AdminServiceGrpc.getPromoteMemberMethod(),
                        request,
                        deadline,
                        left -> members.promote(request, left)));
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<MembershipReply> observer) {
        budget.answer(
                observer,
                deadline -> forwarding.byLeader(
                        AdminServiceGrpc.getRemoveMemberMethod(),
                        request,
                        deadline,
                        left -> members.remove(request, left)));
    }

    @Override
    public void replaceMember(ReplaceMemberRequest request, StreamObserver<MemberProgress> observer) {
        budget.streamLong(
                observer,
                (deadline, out) -> forwarding.streamedByLeader(
                        AdminServiceGrpc.getReplaceMemberMethod(),
                        request,
                        deadline,
                        out,
                        (left, here) -> members.replace(request, left, here)));
    }

    @Override
    public void clearAlarms(ClearAlarmsRequest request, StreamObserver<ClearAlarmsReply> observer) {
        budget.answer(observer, deadline -> alarms.clear(request, deadline));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipReply> observer) {
        budget.answer(
                observer,
                deadline -> forwarding.byLeader(
                        AdminServiceGrpc.getTransferLeadershipMethod(),
                        request,
                        deadline,
                        left -> leadership.transfer(request, left)));
    }

    @Override
    public void setDrained(SetDrainedRequest request, StreamObserver<SetDrainedReply> observer) {
        budget.answer(
                observer,
                deadline -> forwarding.by(
                        request.getName(),
                        AdminServiceGrpc.getSetDrainedMethod(),
                        request,
                        deadline,
                        left -> drains.set(request, left)));
    }

    @Override
    public void createSnapshot(CreateSnapshotRequest request, StreamObserver<CreateSnapshotReply> observer) {
        budget.answer(observer, deadline -> state.createSnapshot(request, deadline));
    }

    @Override
    public void verify(VerifyRequest request, StreamObserver<VerifyReply> observer) {
        budget.answer(observer, deadline -> verification.run(request.getDifferencesMax(), deadline));
    }

    @Override
    public void saveBackup(SaveBackupRequest request, StreamObserver<BackupPart> observer) {
        budget.streamLong(observer, (deadline, out) -> {
            if (request.getName().isEmpty() || forwarding.isSelf(request.getName())) {
                backups.save(request.getAllowStale(), out);
            } else {
                forwarding.pipe(
                        forwarding.member(request.getName()),
                        AdminServiceGrpc.getSaveBackupMethod(),
                        request,
                        deadline,
                        out);
            }
        });
    }

    @Override
    public void getRules(GetRulesRequest request, StreamObserver<GetRulesReply> observer) {
        budget.answer(observer, rules::get);
    }

    @Override
    public void applyRules(ApplyRulesRequest request, StreamObserver<ApplyRulesReply> observer) {
        budget.answer(observer, deadline -> rules.apply(request, OptionalLong.empty(), deadline));
    }

    @Override
    public void applyRulesIf(ApplyRulesIfRequest request, StreamObserver<ApplyRulesReply> observer) {
        budget.answer(
                observer,
                deadline -> rules.apply(request.getChange(), OptionalLong.of(request.getVersion()), deadline));
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<GroupSummary> observer) {
        budget.stream(observer, (deadline, out) -> groups.list(request, deadline, out));
    }

    @Override
    public void getGroup(GetGroupRequest request, StreamObserver<GetGroupReply> observer) {
        budget.answer(observer, deadline -> groups.get(request, deadline));
    }

    @Override
    public void streamGroup(GetGroupRequest request, StreamObserver<GroupPart> observer) {
        budget.stream(observer, (deadline, out) -> groups.stream(request, deadline, out));
    }

    @Override
    public void deleteGroups(DeleteGroupsRequest request, StreamObserver<DeleteGroupsReply> observer) {
        budget.answer(observer, deadline -> groups.delete(request, deadline));
    }

    @Override
    public void deleteSeries(DeleteSeriesRequest request, StreamObserver<DeleteSeriesReply> observer) {
        budget.answer(observer, deadline -> series.delete(request, deadline));
    }

    @Override
    public void listDeletions(TrashFilter request, StreamObserver<ListDeletionsReply> observer) {
        budget.answer(observer, deadline -> trash.list(request, deadline));
    }

    @Override
    public void restoreGroups(RestoreGroupsRequest request, StreamObserver<RestoreGroupsReply> observer) {
        budget.answer(observer, deadline -> trash.restore(request, deadline));
    }

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsReply> observer) {
        budget.answer(observer, deadline -> jobs.list(request, deadline));
    }

    @Override
    public void retireJob(RetireJobRequest request, StreamObserver<RetireJobReply> observer) {
        budget.answer(observer, deadline -> jobs.retire(request, deadline));
    }

    @Override
    public void listRefusedPushes(ListRefusedPushesRequest request, StreamObserver<ListRefusedPushesReply> observer) {
        budget.answer(observer, deadline -> jobs.refusedPushes(request, deadline));
    }

    @Override
    public void push(PushRequest request, StreamObserver<PushReply> observer) {
        budget.answer(observer, deadline -> pushes.push(request, deadline));
    }

    @Override
    public void wipe(WipeRequest request, StreamObserver<WipeReply> observer) {
        budget.answer(observer, deadline -> groups.wipe(request, deadline));
    }

    @Override
    public void top(TopRequest request, StreamObserver<TopReply> observer) {
        budget.answer(observer, deadline -> top.top(request, deadline));
    }

    @Override
    public void diagnose(DiagnoseRequest request, StreamObserver<DiagnoseReply> observer) {
        budget.answer(observer, deadline -> diagnosis.diagnose(request, deadline));
    }
}
