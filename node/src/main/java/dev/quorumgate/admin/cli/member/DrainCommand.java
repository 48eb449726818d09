package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.DurationConverter;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedReply.Stop;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code drain} command, which moves clients and leadership away from a node, and can wait until the node is safe
 * to stop.
 */
@Command(
        name = "drain",
        description = {
            "Move clients and leadership away from a node before it is stopped. Lasts until its next start.",
            "With --wait, also wait for permission to stop the node."
                    + " Permission is granted when the other members have a quorum,"
                    + " not counting nodes that already have permission to stop."
                    + " It is also granted if the node has seen no quorum for 30 s, even with its own vote."
                    + " The node keeps serving and voting while it waits.",
            "Exit code 6: do not stop the node."
        })
public final class DrainCommand extends OnlineCommand {
    private static final long POLL_INTERVAL_MILLIS = 1000;

    /**
     * How long a missing quorum or a failing RPC is treated as temporary. An election or another member's restart takes
     * less time.
     */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    private static final Set<Status.Code> RETRYABLE_CODES =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.ABORTED);

    @Parameters(paramLabel = "NAME", description = "The node.")
    private String name = "";

    @Option(
            names = "--force",
            paramLabel = "ID",
            defaultValue = "",
            description =
                    "Drain the node even if no other member is ready. With --wait, do not wait if all others are drained."
                            + " The value is the cluster id.")
    private String forceClusterId = "";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Maximum time to wait until the node may be stopped.")
    private Optional<Duration> wait = Optional.empty();

    @Option(
            names = "--allow-full-stop",
            description = "With --wait, also permit the stop if every other voter responds and either has or is"
                    + " waiting for permission to stop. This stops the whole cluster.")
    private boolean allowsFullStop;

    private String lastMessage = "";

    @Override
    protected Duration maxWait() {
        return timeout().plus(wait.orElse(Duration.ZERO));
    }

    @Override
    protected ExitCode run(Endpoints endpoints) throws InterruptedException {
        printReport(buildReport(
                name,
                true,
                wait.isPresent()
                        ? awaitStopPermission(endpoints)
                        : endpoints.stub(timeout()).setDrained(newRequest().build())));
        return ExitCode.DONE;
    }

    private SetDrainedReply awaitStopPermission(Endpoints endpoints) throws InterruptedException {
        long deadline = System.nanoTime() + wait.orElse(Duration.ZERO).toNanos();
        long graceStartNanos = System.nanoTime();
        long lastResponseNanos = graceStartNanos;
        Optional<RuntimeException> lastFailure = Optional.empty();
        boolean wasDrained = true;
        do {
            boolean isInGracePeriod = System.nanoTime() - graceStartNanos < GRACE_PERIOD.toNanos();
            try {
                SetDrainedReply reply = endpoints
                        .stub(timeout())
                        .setDrained(newRequest()
                                .setBeforeStop(true)
                                .setWaitMillis(Math.max(
                                        0,
                                        TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())
                                                - POLL_INTERVAL_MILLIS))
                                .setAcceptNoMajority(!isInGracePeriod)
                                .setAllowFullStop(allowsFullStop)
                                .build());
                lastResponseNanos = System.nanoTime();
                lastFailure = Optional.empty();
                wasDrained &= reply.getWasDrained(); // later calls always find the node drained
                if (reply.getStop() == Stop.COSTS_MAJORITY) {
                    graceStartNanos = System.nanoTime();
                } else if (reply.getStop() == Stop.SAFE
                        || (reply.getStop() == Stop.COSTS_NOTHING && !isInGracePeriod)) {
                    printMessage(name + " may be stopped now");
                    return reply.toBuilder().setWasDrained(wasDrained).build();
                }
                printWaitReason(reply);
            } catch (CliException | StatusRuntimeException e) {
                if (System.nanoTime() - lastResponseNanos >= GRACE_PERIOD.toNanos() || isPermanentFailure(e)) {
                    throw e;
                }
                graceStartNanos = System.nanoTime(); // a failed call does not prove a loss of quorum
                lastFailure = Optional.of(e);
                endpoints.resetConnection();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        } while (System.nanoTime() - deadline < 0);
        if (lastFailure.isPresent()) {
            throw lastFailure.get();
        }
        throw new CliException(
                ExitCode.REFUSED,
                "do not stop " + name
                        + ": the other members have no quorum without it\nTo return it to service: quorumgate undrain "
                        + name);
    }

    private SetDrainedRequest.Builder newRequest() {
        return SetDrainedRequest.newBuilder().setName(name).setDrained(true).setForceClusterId(forceClusterId);
    }

    private void printWaitReason(SetDrainedReply reply) {
        String unready = String.join(", ", reply.getAwayList());
        String message = "waiting: without " + name + " the other members have no quorum"
                + (unready.isEmpty() ? "" : "; not ready: " + unready)
                + reply.getBrokenLinksList().stream().map(link -> "; " + link).collect(Collectors.joining())
                + reply.getStoppingList().stream()
                        .map(other -> "\n" + other
                                + " may stop at any moment. Restart it, or revoke its permission to stop: quorumgate undrain "
                                + other)
                        .collect(Collectors.joining());
        if (!message.equals(lastMessage)) {
            printMessage(message);
            lastMessage = message;
        }
    }

    private static boolean isPermanentFailure(RuntimeException failure) {
        if (failure instanceof CliException cliError) {
            return cliError.exitCode() != ExitCode.UNREACHABLE;
        }
        return failure instanceof StatusRuntimeException rpcError
                && !RETRYABLE_CODES.contains(rpcError.getStatus().getCode());
    }

    static Report buildReport(String name, boolean isDrained, SetDrainedReply reply) {
        return new Report()
                .addField("name", Cell.of(name))
                .addField("drained", Cell.ofYesNo(isDrained))
                .addField("was_drained", Cell.ofYesNo(reply.getWasDrained()))
                .addField("leader", Cell.of(reply.getLeader()));
    }
}
