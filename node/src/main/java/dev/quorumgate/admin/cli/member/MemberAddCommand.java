package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.proto.admin.AddMemberRequest;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.proto.admin.PromoteMemberRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code member add} command, which adds a node as a non-voter and optionally promotes it. */
@Command(
        name = "add",
        description = {
            "Add a node that was started with --cluster.join. Without --promote, it joins as a non-voter.",
            "Prints the command that starts the node. With --dry-run, does nothing else."
        })
public final class MemberAddCommand extends MembershipCommand.NewNodeCommand {
    private static final long RETRY_DELAY_MILLIS = 200;

    @Parameters(
            paramLabel = MemberAddressConverter.LABEL,
            converter = MemberAddressConverter.class,
            description = "The new node.")
    private MemberAddress node = MemberAddress.getDefaultInstance();

    @Option(names = "--promote", description = "Promote the node to voter once it has caught up.")
    private boolean shouldPromote;

    @Override
    protected ExitCode run(Endpoints endpoints) throws InterruptedException {
        MemberProgress progress = followProgress(endpoints
                .stub()
                .addMember(AddMemberRequest.newBuilder()
                        .setMember(node)
                        .setWaitMillis(nodeStartTimeout().toMillis())
                        .setDryRun(forceOption().isDryRun())
                        .setForceClusterId(forceOption().clusterId())
                        .build()));
        if (!shouldPromote || forceOption().isDryRun()) {
            printResult(progress);
            if (!forceOption().isDryRun() && !progress.getNothingToDo()) {
                printMessage(node.getName()
                        + " is still a non-voter, so it does not help when another member fails; run: quorumgate member promote "
                        + node.getName());
            }
            return ExitCode.DONE;
        }
        if (!progress.getNote().isEmpty()) {
            printMessage(progress.getNote());
        }
        promote(endpoints);
        return ExitCode.DONE;
    }

    /**
     * Promotes the new node to voter. Retries, because the cluster rejects the promotion until the node has caught up.
     */
    private void promote(Endpoints endpoints) throws InterruptedException {
        PromoteMemberRequest request = PromoteMemberRequest.newBuilder()
                .setName(node.getName())
                .setForceClusterId(forceOption().clusterId())
                .build();
        long deadline = System.nanoTime() + nodeStartTimeout().toNanos();
        while (true) {
            try {
                printResult(request.getName(), endpoints.stub(timeout()).promoteMember(request));
                return;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MILLIS);
        }
    }
}
