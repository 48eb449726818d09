package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.log.BacklogResumer;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.jobs.RunPruner;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.EmptyLabelMerger;
import dev.quorumgate.gateway.rules.Expirer;
import dev.quorumgate.gateway.rules.GaugeSumRecounter;
import dev.quorumgate.gateway.telemetry.RuleMetrics;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts the background threads that propose commands while this node is the leader. */
public final class LeaderTasks {
    private LeaderTasks() {}

    /**
     * Starts the thread that runs the {@link Expirer}, {@link RunPruner}, {@link GaugeSumRecounter} and
     * {@link EmptyLabelMerger}. The outcomes of their commands are logged and counted in metrics.
     */
    public static SingleThreadExecutor startExpiry(RaftNode node, CommandLog log, RuleMetrics metrics) {
        Client leader = Client.operator(new Actor("(leader)", node.id().name()));
        CommandLog counting =
                (step, waited, isWanted) -> log.append(step, waited, isWanted).whenComplete((outcome, failure) -> {
                    if (outcome != null) {
                        metrics.countExpired(step, outcome);
                    }
                });
        CommandAppender appender = new CommandAppender(counting);
        Function<Command, CompletableFuture<Outcome>> append = command -> appender.append(leader, command);
        SingleThreadExecutor thread = new SingleThreadExecutor("expiry");
        thread.every(Expirer.PAUSE_MILLIS, new Expirer(node::latest, append, () -> leads(node), System::nanoTime)::run);
        thread.every(Expirer.PAUSE_MILLIS, new EmptyLabelMerger(node::latest, append, () -> leads(node))::run);
        RunPruner pruner = new RunPruner(node::latest, append, () -> leads(node));
        thread.every(RunPruner.PAUSE_MILLIS, () -> pruner.run(Instant.now()));
        GaugeSumRecounter recounter = new GaugeSumRecounter(node::latest, append, () -> leads(node));
        thread.every(GaugeSumRecounter.PAUSE_MILLIS, () -> recounter.run(Instant.now()));
        return thread;
    }

    public static SingleThreadExecutor startBacklogWatch(RaftNode node, CommandLog log, Supplier<TableQuota> quota) {
        SingleThreadExecutor thread = new SingleThreadExecutor("backlog");
        thread.every(
                BacklogResumer.PAUSE_MILLIS,
                new BacklogResumer(node::latest, log::append, () -> leads(node), quota)::run);
        return thread;
    }

    private static boolean leads(RaftNode node) {
        return node.status()
                .filter(status -> status.role() == RaftStatus.Role.LEADER)
                .isPresent();
    }
}
