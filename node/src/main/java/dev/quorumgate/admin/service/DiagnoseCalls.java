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
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1500);

    private final ClusterAdmin admin;
    private final CallForwarder forwarder;
    private final StateReader reader;
    private final Supplier<HostDiagnostics> hostDiagnostics;

    /**
     * The authentication settings of the cluster's members, by member name.
     *
     * @param unknownMembers the members that do not respond
     */
    record MemberAuthConfigs(Map<String, AuthenticationConfig> byMember, List<String> unknownMembers) {
        static final MemberAuthConfigs EMPTY = new MemberAuthConfigs(Map.of(), List.of());
    }

    DiagnoseCalls(
            ClusterAdmin admin,
            CallForwarder forwarder,
            StateReader reader,
            Supplier<HostDiagnostics> hostDiagnostics) {
        this.admin = admin;
        this.forwarder = forwarder;
        this.reader = reader;
        this.hostDiagnostics = hostDiagnostics;
    }

    /** Collects diagnostics from the member named in the request, or from this node if the name is empty. */
    DiagnoseReply diagnose(DiagnoseRequest request, CallDeadline deadline) throws Exception {
        return request.getName().isEmpty()
                ? diagnoseLocalNode(request, deadline)
                : forwarder.callMember(
                        request.getName(),
                        AdminServiceGrpc.getDiagnoseMethod(),
                        request,
                        deadline,
                        remaining -> diagnoseLocalNode(request, remaining));
    }

    /**
     * Fetches the authentication settings of all members. A short status poll comes first, so that a hung member does
     * not use up the RPC's deadline.
     */
    MemberAuthConfigs fetchAuthConfigs(CallDeadline deadline) {
        ClusterView view = MemberPoll.collectReports(admin, deadline);
        Map<String, AuthenticationConfig> byMember = new HashMap<>();
        List<String> unknownMembers = new ArrayList<>();
        for (Member member : view.configuration().allMembers()) {
            Optional<AuthenticationConfig> authConfig = forwarder.isSelf(member.name())
                    ? Optional.of(hostDiagnostics.get().authConfig())
                    : view.reportOf(member.id()).flatMap(report -> tryFetchAuthConfig(member, deadline));
            authConfig.ifPresentOrElse(
                    config -> byMember.put(member.name(), config), () -> unknownMembers.add(member.name()));
        }
        return new MemberAuthConfigs(byMember, unknownMembers);
    }

    private Optional<AuthenticationConfig> tryFetchAuthConfig(Member member, CallDeadline deadline) {
        try {
            return Optional.of(fetchAuthConfig(member, deadline));
        } catch (MemberUnreachableException | StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    /** Fetches the authentication settings of a member, or of a node that is waiting to be added. */
    AuthenticationConfig fetchAuthConfig(Member node, CallDeadline deadline) throws MemberUnreachableException {
        if (node.id().equals(admin.self().id())) {
            return hostDiagnostics.get().authConfig();
        }
        DiagnoseRequest request =
                DiagnoseRequest.newBuilder().setSkipReach(true).build();
        return AuthenticationConfig.fromProto(forwarder
                .forwardUnary(node, AdminServiceGrpc.getDiagnoseMethod(), request, deadline)
                .getLogins());
    }

    private DiagnoseReply diagnoseLocalNode(DiagnoseRequest request, CallDeadline deadline) {
        Duration timeout = deadline.remainingAtMost(PROBE_TIMEOUT);
        List<CompletableFuture<DiagnoseReply.Reach>> probes = new ArrayList<>();
        for (Member member : admin.configuration().allMembers()) {
            if (!request.getSkipReach() && !member.id().equals(admin.self().id())) {
                probes.add(PortCheck.diagnose(member.raftAddress(), timeout)
                        .thenApply(problem -> newProbeResult(member, member.raftAddress())
                                .setProblem(problem.map(PortCheck.ConnectFailure::message)
                                        .orElse(""))
                                .setUnresolved(problem.filter(PortCheck.ConnectFailure::isUnresolved)
                                        .isPresent())
                                .build()));
                probes.add(probeAdminPort(member, timeout));
            }
        }
        HostDiagnostics host = hostDiagnostics.get();
        DiagnoseReply.Builder reply = DiagnoseReply.newBuilder()
                .setReport(admin.localReport().message())
                .setFileLimit(host.fileLimit())
                .setFilesOpen(host.filesOpen())
                .setJavaVersion(host.java().version())
                .setJavaProfile(host.java().profile())
                .setJavaCacheFile(host.java().cacheFile())
                .setUsesJavaCache(host.java().usesCache())
                .setJavaTzdataVersion(TzdataVersions.javaVersion())
                .setSystemTzdataVersion(TzdataVersions.systemVersion())
                .addAllScheduleZones(TzdataVersions.collectScheduleZones(reader.latestView()))
                .setStoragePath(host.storagePath().toString())
                .setStorageKind(host.fileSystemType())
                .setLogins(host.authConfig().toProto())
                .setHeapHolders(host.heapConsumers())
                .addAllFlagWarnings(host.flagWarnings())
                .addAllAccessUsers(
                        AccessUserCheck.of(reader.latestView().rules().document())
                                .users());
        for (HostDiagnostics.Certificate certificate : host.certificates()) {
            reply.addCertificatesBuilder()
                    .setUse(certificate.audience())
                    .setFile(certificate.file())
                    .setSubject(certificate.subject())
                    .setMissingHost(certificate.missingHost())
                    .setNotAfterSeconds(certificate.notAfter().getEpochSecond());
        }
        host.backups()
                .ifPresent(status -> reply.getBackupsBuilder()
                        .setPath(status.directory().toString())
                        .setIntervalSeconds(status.interval().toSeconds())
                        .setNewestFile(status.newestFile().map(Path::toString).orElse(""))
                        .setProblem(status.problem().orElse("")));
        probes.forEach(probe -> reply.addReach(probe.join()));
        return reply.build();
    }

    private CompletableFuture<DiagnoseReply.Reach> probeAdminPort(Member member, Duration timeout) {
        long startNanos = System.nanoTime();
        Instant requestTime = Instant.now();
        return admin.fetchReport(member, 0, timeout).handle((report, failure) -> {
            DiagnoseReply.Reach.Builder result = newProbeResult(member, member.adminAddress());
            return report == null
                    ? result.setProblem(String.valueOf(Futures.unwrap(failure).getMessage()))
                            .build()
                    : result.setClockOffsetMillis(minClockOffsetMillis(
                                    report, requestTime, Duration.ofNanos(System.nanoTime() - startNanos)))
                            .build();
        });
    }

    /**
     * Returns the smallest possible offset of another node's clock from the local clock, given that the node may have
     * read its clock at any time during the round trip.
     */
    static long minClockOffsetMillis(NodeReport report, Instant requestTime, Duration roundTrip) {
        Instant remoteTime = report.wallClockTime();
        if (remoteTime.isBefore(requestTime)) {
            return Duration.between(requestTime, remoteTime).toMillis();
        }
        Instant responseTime = requestTime.plus(roundTrip);
        return remoteTime.isAfter(responseTime)
                ? Duration.between(responseTime, remoteTime).toMillis()
                : 0;
    }

    private static DiagnoseReply.Reach.Builder newProbeResult(Member member, String address) {
        return DiagnoseReply.Reach.newBuilder().setMember(member.name()).setAddress(address);
    }
}
