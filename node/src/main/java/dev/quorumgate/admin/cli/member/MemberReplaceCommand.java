package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.ReplaceMemberRequest;
import dev.quorumgate.proto.admin.StatusRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code member replace} command, which replaces a member with a joining node. */
@Command(
        name = "replace",
        description = {
            "Replace a member with a node that was started with --cluster.join, one voter at a time.",
            "Use it also for a member that has lost its data, or that has moved to another address with its data.",
            "If the old member is still running, give the new node another name,"
                    + " so that it becomes a voter before the old member leaves.",
            "If the replacement is interrupted, run the same command again to finish it."
        })
public final class MemberReplaceCommand extends MembershipCommand.NewNodeCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The member to replace.")
    private String oldMember = "";

    @Parameters(
            index = "1",
            paramLabel = MemberAddressConverter.LABEL,
            arity = "0..1",
            converter = MemberAddressConverter.class,
            description = "The new node. It may have the same name. Default: the name and address of the old member.")
    private @Nullable MemberAddress newNode;

    @Override
    protected ExitCode run(Endpoints endpoints) {
        try {
            printResult(followProgress(endpoints
                    .stub()
                    .replaceMember(ReplaceMemberRequest.newBuilder()
                            .setLeaving(oldMember)
                            .setComing(newNode == null ? fetchMemberAddress(oldMember, endpoints) : newNode)
                            .setWaitMillis(nodeStartTimeout().toMillis())
                            .setDryRun(forceOption().isDryRun())
                            .setForceClusterId(forceOption().clusterId())
                            .build())));
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            // The steps are quick, so the leader may fail midway before it has reported any progress.
            if (hasChangeStarted() || code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED) {
                printMessage("if the replacement is incomplete, run the same command again to finish it");
            }
            throw e;
        }
        return ExitCode.DONE;
    }

    /** Returns the named member's addresses from the current cluster configuration. */
    private static MemberAddress fetchMemberAddress(String name, Endpoints endpoints) {
        return endpoints.stub().status(StatusRequest.getDefaultInstance()).getMembersList().stream()
                .map(row -> row.getReport().getMember())
                .filter(member -> member.getName().equals(name))
                .findFirst()
                .map(member -> member.toBuilder().clearPeerId().build())
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "there is no member '" + name + "'; quorumgate member list shows who belongs to the cluster."
                                + " To finish a replacement that was interrupted, specify the new node as well: " + name
                                + " " + name + "=HOST:RAFTPORT:ADMINPORT"));
    }
}
