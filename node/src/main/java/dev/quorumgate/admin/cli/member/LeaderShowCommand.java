package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import picocli.CommandLine.Command;

/** The {@code leader show} command, which prints the leader that a quorum has confirmed. */
@Command(name = "show", description = "Show the leader, after a quorum has confirmed it.")
public final class LeaderShowCommand extends OnlineCommand {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        StatusReply reply = endpoints.stub().status(StatusRequest.getDefaultInstance());
        if (reply.getLeader().isEmpty()) {
            throw new CliException(ExitCode.NO_QUORUM, "no leader has a quorum; see 'quorumgate status'");
        }
        printReport(
                new Report().addField("leader", Cell.of(reply.getLeader())).addField("term", Cell.of(reply.getTerm())));
        return ExitCode.DONE;
    }
}
