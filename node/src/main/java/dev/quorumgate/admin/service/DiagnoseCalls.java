package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.DiagnoseRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Handles the RPC that reports a node's host environment, its configured users, and which members it can reach. */
final class DiagnoseCalls {
    /** The timeout for probing one port or fetching one status report. */
    private static final Duration REACH = Duration.ofMillis(1500);

    private final ClusterAdmin admin;
    private final CallForwarder forwarding;
    private final StateReader reader;
    private final Supplier<HostDiagnostics> surroundings;

    /**
     * The authentication settings of the cluster's members, by member name.
     *
     * @param unknown the members that do not respond, or whose version does not report these settings
     */
    record MemberLogins(Map<String, AuthenticationConfig> known, List<String> unknown) {
        static final MemberLogins NOT_ASKED = new MemberLogins(Map.of(), List.of());
    }

    DiagnoseCalls(
            ClusterAdmin admin, CallForwarder forwarding, StateReader reader, Supplier<HostDiagnostics> surroundings) {
        this.admin = admin;
        this.forwarding = forwarding;
        this.reader = reader;
        this.surroundings = surroundings;
    }

    /** Collects diagnostics from the member named in the request, or from this node if the name is empty. */
    DiagnoseReply diagnose(DiagnoseRequest request, CallDeadline deadline) throws Exception {
        return request.getName().isEmpty()
                ? here(request, deadline)
                : forwarding.by(
                        request.getName(),
                        AdminServiceGrpc.getDiagnoseMethod(),
                        request,
                        deadline,
                        left -> here(request, left));
    }

    /**
     * Fetches the authentication settings of all members. A short status poll comes first, so that a hung member does
     * not use up the RPC's deadline.
     */
    MemberLogins logins(CallDeadline deadline) {
        ClusterView view = MemberPoll.ask(admin, deadline);
        Map<String, AuthenticationConfig> known = new HashMap<>();
        List<String> unknown = new ArrayList<>();
        for (Member member : view.configuration().all()) {
            Optional<AuthenticationConfig> logins = forwarding.isSelf(member.name())
                    ? Optional.of(surroundings.get().logins())
                    : view.of(member.id()).flatMap(report -> loginsOf(member, deadline));
            logins.ifPresentOrElse(found -> known.put(member.name(), found), () -> unknown.add(member.name()));
        }
        return new MemberLogins(known, unknown);
    }

    private Optional<AuthenticationConfig> loginsOf(Member member, CallDeadline deadline) {
        DiagnoseRequest request =
                DiagnoseRequest.newBuilder().setSkipReach(true).build();
        try {
            DiagnoseReply reply = forwarding.call(member, AdminServiceGrpc.getDiagnoseMethod(), request, deadline);
            return reply.hasLogins() ? Optional.of(AuthenticationConfig.of(reply.getLogins())) : Optional.empty();
        } catch (MemberUnreachableException | StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    private DiagnoseReply here(DiagnoseRequest request, CallDeadline deadline) {
        Duration time = deadline.upTo(REACH);
        List<CompletableFuture<DiagnoseReply.Reach>> reached = new ArrayList<>();
        for (Member member : admin.configuration().all()) {
            if (!request.getSkipReach() && !member.id().equals(admin.self().id())) {
                reached.add(PortCheck.diagnose(member.raftAddress(), time)
                        .thenApply(problem -> reach(member, member.raftAddress())
                                .setProblem(problem.map(PortCheck.Problem::text).orElse(""))
                                .setUnresolved(problem.filter(PortCheck.Problem::isUnresolved)
                                        .isPresent())
                                .build()));
                reached.add(adminPort(member, time));
            }
        }
        HostDiagnostics around = surroundings.get();
        DiagnoseReply.Builder reply = DiagnoseReply.newBuilder()
                .setReport(admin.report().message())
                .setFileLimit(around.fileLimit())
                .setFilesOpen(around.filesOpen())
                .setJavaVersion(around.java().version())
                .setJavaProfile(around.java().profile())
                .setJavaCacheFile(around.java().cacheFile())
                .setUsesJavaCache(around.java().usesCache())
                .setJavaTzdataVersion(TzdataVersions.javaVersion())
                .setSystemTzdataVersion(TzdataVersions.systemVersion())
                .addAllScheduleZones(TzdataVersions.scheduleZones(reader.latest()))
                .setStoragePath(around.storage().toString())
                .setStorageKind(around.storageKind())
                .setLogins(around.logins().message())
                .setHeapHolders(around.heapHolders())
                .addAllFlagWarnings(around.flagWarnings())
                .addAllAccessUsers(
                        AccessUserCheck.of(reader.latest().rules().document()).users());
        for (HostDiagnostics.Certificate each : around.certificates()) {
            reply.addCertificatesBuilder()
                    .setUse(each.use())
                    .setFile(each.file())
                    .setSubject(each.subject())
                    .setMissingHost(each.missingHost())
                    .setNotAfterSeconds(each.end().getEpochSecond());
        }
        around.backups()
                .ifPresent(status -> reply.getBackupsBuilder()
                        .setPath(status.directory().toString())
                        .setIntervalSeconds(status.interval().toSeconds())
                        .setNewestFile(status.newest().map(Path::toString).orElse(""))
                        .setProblem(status.problem().orElse("")));
        reached.forEach(probe -> reply.addReach(probe.join()));
        return reply.build();
    }

    private CompletableFuture<DiagnoseReply.Reach> adminPort(Member member, Duration time) {
        long begun = System.nanoTime();
        Instant asked = Instant.now();
        return admin.reportOf(member, 0, time).handle((report, failure) -> {
            DiagnoseReply.Reach.Builder reach = reach(member, member.adminAddress());
            return report == null
                    ? reach.setProblem(String.valueOf(Futures.cause(failure).getMessage()))
                            .build()
                    : reach.setClockOffsetMillis(
                                    offsetMillis(report, asked, Duration.ofNanos(System.nanoTime() - begun)))
                            .build();
        });
    }

    /**
     * Returns the smallest possible offset of another node's clock from the local clock, given that the node may have
     * read its clock at any time during the round trip.
     */
    static long offsetMillis(NodeReport report, Instant asked, Duration answeredAfter) {
        Instant clock = report.clock();
        if (clock.isBefore(asked)) {
            return Duration.between(asked, clock).toMillis();
        }
        Instant answered = asked.plus(answeredAfter);
        return clock.isAfter(answered) ? Duration.between(answered, clock).toMillis() : 0;
    }

    private static DiagnoseReply.Reach.Builder reach(Member member, String address) {
        return DiagnoseReply.Reach.newBuilder().setMember(member.name()).setAddress(address);
    }
}
