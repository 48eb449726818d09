package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.leader.EmptyLabelMerger;
import dev.quorumgate.cluster.leader.Expirer;
import dev.quorumgate.cluster.log.BacklogResumer;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.jobs.RunPruner;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.GaugeSumRefresher;
import dev.quorumgate.gateway.telemetry.RuleMetrics;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts the background threads that propose commands while this node is the leader. They must read the clock that
 * stamps the entries, or they would propose changes that the state machine does not consider due.
 */
public final class LeaderTasks {
    private LeaderTasks() {}

    /**
     * Starts the thread that runs the {@link Expirer}, {@link RunPruner}, {@link GaugeSumRefresher} and
     * {@link EmptyLabelMerger}. The outcomes of their commands are logged and counted in metrics.
     */
    public static SingleThreadExecutor startExpiry(
            RaftNode node, CommandLog log, RuleMetrics metrics, JobEvaluators evaluators, InstantSource clock) {
        Client leader = Client.forOperator(new Actor("(leader)", node.id().name()));
        CommandLog countingLog = (command, waited, isWanted) -> log.append(command, waited, isWanted)
                .whenComplete((outcome, failure) -> {
                    if (outcome != null) {
                        metrics.recordExpired(command, outcome);
                    }
                });
        CommandAppender appender = new CommandAppender(countingLog);
        Function<Command, CompletableFuture<Outcome>> append = command -> appender.append(leader, command);
        SingleThreadExecutor thread = new SingleThreadExecutor("expiry");
        thread.schedulePeriodically(
                Expirer.INTERVAL_MILLIS,
                new Expirer(node::latestView, append, () -> isLeader(node), System::nanoTime)::run);
        thread.schedulePeriodically(
                Expirer.INTERVAL_MILLIS, new EmptyLabelMerger(node::latestView, append, () -> isLeader(node))::run);
        RunPruner pruner = new RunPruner(evaluators, node::latestView, append, () -> isLeader(node));
        thread.schedulePeriodically(RunPruner.INTERVAL_MILLIS, () -> pruner.run(clock.instant()));
        GaugeSumRefresher recounter = new GaugeSumRefresher(node::latestView, append, () -> isLeader(node));
        thread.schedulePeriodically(GaugeSumRefresher.INTERVAL_MILLIS, () -> recounter.run(clock.instant()));
        return thread;
    }

    public static SingleThreadExecutor startBacklogResumer(
            RaftNode node, CommandLog log, Supplier<TableQuota> quota, InstantSource clock) {
        SingleThreadExecutor thread = new SingleThreadExecutor("backlog");
        thread.schedulePeriodically(
                BacklogResumer.INTERVAL_MILLIS,
                new BacklogResumer(node::latestView, log::append, () -> isLeader(node), quota, clock)::run);
        return thread;
    }

    private static boolean isLeader(RaftNode node) {
        return node.status()
                .filter(status -> status.role() == RaftStatus.Role.LEADER)
                .isPresent();
    }
}
