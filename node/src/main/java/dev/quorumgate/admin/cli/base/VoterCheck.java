package dev.quorumgate.admin.cli.base;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.recovery.RecoveryPlan;
import dev.quorumgate.cluster.recovery.RunningVoters;
import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.config.LocalService;
import dev.quorumgate.config.Machine;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Probes all voters of a recovery plan in parallel, to find out which are still running. */
public final class VoterCheck {
    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofSeconds(2);

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "${env:QUORUMGATE_TIMEOUT:-5s}",
            converter = DurationConverter.class,
            description =
                    "Maximum time to wait for a response from the members listed in the data directories. Default:"
                            + " QUORUMGATE_TIMEOUT, or 5s.",
            order = 91)
    private Duration timeout = Duration.ZERO;

    @Mixin
    private TlsFlags tls = new TlsFlags();

    /** A voter's probe result, and the leader that it reported, or an empty string. */
    private record ProbeResult(RunningVoters.Response response, String leader) {
        static ProbeResult withoutLeader(Member voter, RunningVoters.Kind kind, String reason) {
            return new ProbeResult(new RunningVoters.Response(voter, kind, reason), "");
        }
    }

    public RunningVoters probeVoters(RecoveryPlan plan) {
        // Without a readable key, the check can still detect which members are listening.
        Optional<MutualTls> clientTls = tls.loadTls(LocalService.of(System.getenv(), Machine.LOCAL)
                .filter(service -> service.tlsFiles()
                        .filter(files -> Files.isReadable(files.key()))
                        .isPresent()));
        String clusterId = plan.bestDirectory().identity().clusterId();
        List<CompletableFuture<ProbeResult>> probes = plan.configuration().allVoters().stream()
                .map(voter -> PortCheck.findConnectError(voter.adminAddress(), timeoutAtMost(CONNECT_TIMEOUT_MAX))
                        .thenApplyAsync(
                                problem -> problem.map(reason ->
                                                ProbeResult.withoutLeader(voter, RunningVoters.Kind.SILENT, reason))
                                        .orElseGet(() -> probeVoter(voter, clusterId, clientTls)),
                                VoterCheck::runOnNewThread))
                .toList();
        List<ProbeResult> results = probes.stream().map(CompletableFuture::join).toList();
        return new RunningVoters(
                results.stream().map(ProbeResult::response).toList(),
                results.stream()
                        .map(ProbeResult::leader)
                        .filter(leader -> !leader.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    /**
     * Runs a probe on its own thread, because probes block and the common pool may have fewer threads than there are
     * voters.
     */
    private static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "voter-check");
        thread.setDaemon(true);
        thread.start();
    }

    private Duration timeoutAtMost(Duration limit) {
        return timeout.compareTo(limit) < 0 ? timeout : limit;
    }

    private ProbeResult probeVoter(Member voter, String clusterId, Optional<MutualTls> clientTls) {
        String address = voter.adminAddress();
        try (Endpoints endpoint = new Endpoints(List.of(address), Member.ADMIN_PORT, timeout, timeout, clientTls)) {
            StatusReply status = endpoint.stub().status(StatusRequest.getDefaultInstance());
            if (!status.getClusterId().equals(clusterId)) {
                return ProbeResult.withoutLeader(
                        voter,
                        RunningVoters.Kind.SILENT,
                        "the node at " + address + " does not belong to this cluster");
            }
            return isMember(voter, status)
                    ? new ProbeResult(
                            new RunningVoters.Response(voter, RunningVoters.Kind.ANSWERS, ""), status.getLeader())
                    : new ProbeResult(
                            new RunningVoters.Response(
                                    voter,
                                    RunningVoters.Kind.SILENT,
                                    "the node at " + address + " has another data directory"),
                            status.getLeader());
        } catch (StatusRuntimeException e) {
            return ProbeResult.withoutLeader(
                    voter,
                    RunningVoters.Kind.LISTENS,
                    String.valueOf(ServerErrors.toCliException(e).getMessage()));
        } catch (CliException e) {
            // Omit the advice about --endpoints, because this address comes from the data directory.
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            return ProbeResult.withoutLeader(voter, RunningVoters.Kind.LISTENS, reason);
        }
    }

    /**
     * Returns true if the status lists the voter's ID as a member. A node that has started at the voter's address with
     * an empty data directory has a different ID.
     */
    private static boolean isMember(Member voter, StatusReply status) {
        return status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .anyMatch(report ->
                        report.getMember().getPeerId().equals(voter.id().toString())
                                && report.getRole() != Role.WAITING);
    }
}
