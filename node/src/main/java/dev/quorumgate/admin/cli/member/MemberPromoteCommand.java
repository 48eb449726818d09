package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.proto.admin.PromoteMemberRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code member promote} command, which turns a non-voter into a voter. */
@Command(name = "promote", description = "Promote a non-voter that has caught up to voter.")
public final class MemberPromoteCommand extends MembershipCommand {
    @Parameters(paramLabel = "NAME", description = "The member.")
    private String name = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        printResult(
                name,
                endpoints
                        .stub()
                        .promoteMember(PromoteMemberRequest.newBuilder()
                                .setName(name)
                                .setDryRun(forceOption().isDryRun())
                                .setForceClusterId(forceOption().clusterId())
                                .build()));
        return ExitCode.DONE;
    }
}
