package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.Membership.ChangeProgress;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.proto.admin.MemberProgress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a membership change, and streams its progress to the client. The change continues if the client disconnects. */
final class MembershipChangeRunner {
    private static final long REPORT_MILLIS = 250;

    private final Membership membership;

    MembershipChangeRunner(Membership membership) {
        this.membership = membership;
    }

    /** Runs a membership change to completion, and returns the log index of the new configuration. */
    long run(
            ClusterConfiguration from,
            ClusterConfiguration to,
            String description,
            Member added,
            CallDeadline deadline,
            FlowControlledStream<MemberProgress> out)
            throws Exception {
        AtomicReference<@Nullable ChangeProgress> latestProgress = new AtomicReference<>();
        CompletableFuture<Long> change = start(from, to, description, latestProgress::set);
        while (!pollCompletion(change)) {
            ChangeProgress progress = latestProgress.getAndSet(null);
            if (progress != null) {
                sendProgress(ProgressMessages.of(progress, added), out);
            }
            if (deadline.isExpired()) {
                throw new TimeoutException("the change continues; to see the result: quorumgate member list");
            }
        }
        return deadline.await(change); // throws if the change failed
    }

    /** Starts a membership change, and writes its eventual result to the audit log. */
    CompletableFuture<Long> start(
            ClusterConfiguration from, ClusterConfiguration to, String description, Consumer<ChangeProgress> progress) {
        Actor operator = OperatorIdentity.current();
        CompletableFuture<Long> change = membership.changeConfiguration(from, to, description, progress);
        Futures.whenDone(
                change,
                (index, failure) -> AuditLog.write(
                        operator,
                        new AuditLog.Action("members", description),
                        failure == null ? AuditLog.DONE : AuditLog.UNKNOWN,
                        to.allMembers().size()));
        return change;
    }

    private static void sendProgress(MemberProgress progress, FlowControlledStream<MemberProgress> out)
            throws InterruptedException {
        try {
            out.send(progress);
        } catch (FlowControlledStream.CallAbandonedException e) {
            // The remaining steps must run even if the client has disconnected.
        }
    }

    private static boolean pollCompletion(CompletableFuture<Long> change) throws InterruptedException {
        try {
            change.get(REPORT_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }
}
