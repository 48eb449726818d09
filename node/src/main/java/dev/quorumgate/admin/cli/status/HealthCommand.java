package dev.quorumgate.admin.cli.status;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.DurationConverter;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.HealthReply;
import dev.quorumgate.proto.admin.HealthRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code health} command, which checks that the cluster can commit a log entry and that every member applies the
 * entry.
 */
@Command(
        name = "health",
        description = {
            "Check that the cluster can store pushes: commit an empty entry, and wait until each member has applied it.",
            "Exit codes: 0 if all members are healthy; 9 if there is a quorum, but a member or its vote is missing,"
                    + " or an alarm is active; 5 if the cluster cannot accept writes."
        })
public final class HealthCommand extends OnlineCommand {
    private static final long RETRY_DELAY_MILLIS = 500;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Retry for up to this long until all members are healthy.")
    private Optional<Duration> wait = Optional.empty();

    @Override
    protected Duration maxWait() {
        return timeout().plus(wait.orElse(Duration.ZERO));
    }

    @Override
    protected ExitCode run(Endpoints endpoints) throws InterruptedException {
        long deadline = System.nanoTime() + wait.orElse(Duration.ZERO).toNanos();
        while (true) {
            boolean isLastAttempt = System.nanoTime() - deadline >= 0;
            Optional<HealthReply> reply = fetchHealth(endpoints, isLastAttempt);
            if (reply.isPresent() && (isLastAttempt || toExitCode(reply.get()) == ExitCode.DONE)) {
                printHealth(reply.get(), toExitCode(reply.get()));
                return toExitCode(reply.get());
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MILLIS);
        }
    }

    private Optional<HealthReply> fetchHealth(Endpoints endpoints, boolean isLastAttempt) {
        try {
            return Optional.of(endpoints.stub(timeout()).health(HealthRequest.getDefaultInstance()));
        } catch (CliException | StatusRuntimeException e) {
            // Waiting does not help if the endpoints belong to different clusters.
            if (isLastAttempt || (e instanceof CliException cliError && cliError.exitCode() == ExitCode.FAILED)) {
                throw e;
            }
            endpoints.resetConnection();
            return Optional.empty();
        }
    }

    private static ExitCode toExitCode(HealthReply reply) {
        return reply.getMembersList().stream()
                        .allMatch(member ->
                                member.getReached() && member.getProblem().isEmpty())
                ? ExitCode.DONE
                : ExitCode.DEGRADED;
    }

    private void printHealth(HealthReply reply, ExitCode code) {
        boolean isHealthy = code == ExitCode.DONE;
        Report report = new Report()
                .addField(
                        "healthy",
                        Cell.of(isHealthy, isHealthy ? "yes" : "degraded")
                                .withStyle(isHealthy ? CellStyle.GOOD : CellStyle.WARNING))
                .addField("index", Cell.of(reply.getIndex()))
                .addField("commit_millis", "commit time", Cell.ofMillis(reply.getCommitMillis()));
        Report.Section members = report.addSection("members")
                .addColumn("name")
                .addColumn("reached")
                .addNumberColumn("millis", "TIME")
                .addColumn("problem");
        for (HealthReply.Member member : reply.getMembersList()) {
            members.addRow(
                    Cell.of(member.getName()),
                    Cell.ofYesNo(member.getReached()).withStyle(member.getReached() ? CellStyle.GOOD : CellStyle.BAD),
                    Cell.ofMillis(member.getMillis()),
                    Cell.of(member.getProblem()));
        }
        printReport(report);
    }
}
