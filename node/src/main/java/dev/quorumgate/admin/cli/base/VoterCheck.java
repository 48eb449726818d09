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
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);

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
    private record Reply(RunningVoters.Response response, String leader) {
        static Reply without(Member voter, RunningVoters.Kind kind, String why) {
            return new Reply(new RunningVoters.Response(voter, kind, why), "");
        }
    }

    public RunningVoters of(RecoveryPlan plan) {
        // Without a readable key, the check can still detect which members are listening.
        Optional<MutualTls> identity = tls.tls(LocalService.of(System.getenv(), Machine.LOCAL)
                .filter(service -> service.tls()
                        .filter(files -> Files.isReadable(files.key()))
                        .isPresent()));
        String clusterId = plan.best().identity().clusterId();
        List<CompletableFuture<Reply>> asked = plan.configuration().allVoters().stream()
                .map(voter -> PortCheck.problem(voter.adminAddress(), upTo(CONNECT_MAX))
                        .thenApplyAsync(
                                problem -> problem.map(why -> Reply.without(voter, RunningVoters.Kind.SILENT, why))
                                        .orElseGet(() -> ask(voter, clusterId, identity)),
                                VoterCheck::onThread))
                .toList();
        List<Reply> replies = asked.stream().map(CompletableFuture::join).toList();
        return new RunningVoters(
                replies.stream().map(Reply::response).toList(),
                replies.stream()
                        .map(Reply::leader)
                        .filter(leader -> !leader.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    /**
     * Runs a probe on its own thread, because probes block and the common pool may have fewer threads than there are
     * voters.
     */
    private static void onThread(Runnable task) {
        Thread thread = new Thread(task, "voter-check");
        thread.setDaemon(true);
        thread.start();
    }

    private Duration upTo(Duration most) {
        return timeout.compareTo(most) < 0 ? timeout : most;
    }

    private Reply ask(Member voter, String clusterId, Optional<MutualTls> identity) {
        String address = voter.adminAddress();
        try (Endpoints endpoint = new Endpoints(List.of(address), Member.ADMIN_PORT, timeout, timeout, identity)) {
            StatusReply status = endpoint.stub().status(StatusRequest.getDefaultInstance());
            if (!status.getClusterId().equals(clusterId)) {
                return Reply.without(
                        voter,
                        RunningVoters.Kind.SILENT,
                        "the node at " + address + " does not belong to this cluster");
            }
            return isMember(voter, status)
                    ? new Reply(new RunningVoters.Response(voter, RunningVoters.Kind.ANSWERS, ""), status.getLeader())
                    : new Reply(
                            new RunningVoters.Response(
                                    voter,
                                    RunningVoters.Kind.SILENT,
                                    "the node at " + address + " has another data directory"),
                            status.getLeader());
        } catch (StatusRuntimeException e) {
            return Reply.without(
                    voter,
                    RunningVoters.Kind.LISTENS,
                    String.valueOf(ServerErrors.of(e).getMessage()));
        } catch (CliException e) {
            // Omit the advice about --endpoints, because this address comes from the data directory.
            String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            return Reply.without(voter, RunningVoters.Kind.LISTENS, why);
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
