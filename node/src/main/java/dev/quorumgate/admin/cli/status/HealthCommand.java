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
    private static final long PAUSE_MILLIS = 500;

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
        long end = System.nanoTime() + wait.orElse(Duration.ZERO).toNanos();
        while (true) {
            boolean isLast = System.nanoTime() - end >= 0;
            try {
                HealthReply reply = endpoints.stub(timeout()).health(HealthRequest.getDefaultInstance());
                ExitCode code = codeOf(reply);
                if (isLast || code == ExitCode.DONE) {
                    show(reply, code);
                    return code;
                }
            } catch (CliException | StatusRuntimeException e) {
                if (isLast) {
                    throw e;
                }
                endpoints.startOver();
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private static ExitCode codeOf(HealthReply reply) {
        return reply.getMembersList().stream()
                        .allMatch(member ->
                                member.getReached() && member.getProblem().isEmpty())
                ? ExitCode.DONE
                : ExitCode.DEGRADED;
    }

    private void show(HealthReply reply, ExitCode code) {
        boolean isHealthy = code == ExitCode.DONE;
        Report report = new Report()
                .fact(
                        "healthy",
                        Cell.of(isHealthy, isHealthy ? "yes" : "degraded")
                                .in(isHealthy ? CellStyle.GOOD : CellStyle.WARNING))
                .fact("index", Cell.of(reply.getIndex()))
                .fact("commit_millis", "commit time", Cell.millis(reply.getCommitMillis()));
        Report.Section members = report.section("members")
                .column("name")
                .column("reached")
                .number("millis", "TIME")
                .column("problem");
        for (HealthReply.Member member : reply.getMembersList()) {
            members.row(
                    Cell.of(member.getName()),
                    Cell.yesOrNo(member.getReached()).in(member.getReached() ? CellStyle.GOOD : CellStyle.BAD),
                    Cell.millis(member.getMillis()),
                    Cell.of(member.getProblem()));
        }
        show(report);
    }
}
