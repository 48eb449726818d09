package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.RemoveMemberRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code member remove} command, which removes a member from the cluster. */
@Command(
        name = "remove",
        description =
                "Remove a member. The node stops and keeps its data. If it is the leader, another member takes over first.")
public final class MemberRemoveCommand extends MembershipCommand {
    @Parameters(paramLabel = "NAME", description = "The member.")
    private String name = "";

    @Option(names = "--if-exists", description = "Succeed if there is no such member.")
    private boolean ignoresMissing;

    @Override
    protected ExitCode run(Endpoints endpoints) {
        try {
            printResult(
                    name,
                    endpoints
                            .stub()
                            .removeMember(RemoveMemberRequest.newBuilder()
                                    .setName(name)
                                    .setDryRun(forceOption().isDryRun())
                                    .setForceClusterId(forceOption().clusterId())
                                    .build()));
        } catch (StatusRuntimeException e) {
            if (!ignoresMissing || e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e;
            }
            printReport(new Report().addField("member", Cell.of(name)).addField("state", Cell.of("nothing to do")));
        }
        return ExitCode.DONE;
    }
}
