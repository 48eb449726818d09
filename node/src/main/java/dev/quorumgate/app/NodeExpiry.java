package dev.quorumgate.app;

import dev.quorumgate.audit.Actor;
import dev.quorumgate.audit.AuditLog;
import dev.quorumgate.cluster.RaftStatus;
import dev.quorumgate.concurrent.OwnerThread;
import dev.quorumgate.groups.CommandLog;
import dev.quorumgate.groups.Outcome;
import dev.quorumgate.raft.RaftNode;
import dev.quorumgate.rules.Expirer;
import dev.quorumgate.telemetry.RuleMetrics;
import java.util.concurrent.ForkJoinPool;

/** Runs the {@link Expirer} of this node, and logs and counts its results. */
final class NodeExpiry {
    private NodeExpiry() {}

    static OwnerThread start(RaftNode node, CommandLog log, RuleMetrics metrics) {
        Actor leader = new Actor("(leader)", node.id().name());
        Expirer expirer = new Expirer(
                node::latest,
                command -> AuditLog.watch(leader, command, log.append(command), ForkJoinPool.commonPool())
                        .whenComplete((outcome, failure) -> {
                            if (outcome instanceof Outcome.Accepted accepted) {
                                metrics.countExpired(accepted.deletedGroups());
                            }
                        }),
                () -> node.status()
                        .filter(status -> status.role() == RaftStatus.Role.LEADER)
                        .isPresent(),
                System::nanoTime);
        OwnerThread thread = new OwnerThread("expiry");
        thread.every(Expirer.PAUSE_MILLIS, expirer::run);
        return thread;
    }
}
