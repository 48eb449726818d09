package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.log.BacklogWatch;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.OwnerThread;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.jobs.RunPruner;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.EmptyLabelMerger;
import dev.quorumgate.gateway.rules.Expirer;
import dev.quorumgate.gateway.rules.LevelRecounter;
import dev.quorumgate.gateway.telemetry.RuleMetrics;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts the threads that propose commands while this node leads. */
public final class LeaderTasks {
    private LeaderTasks() {}

    /** Runs the {@link Expirer}, the {@link RunPruner}, the {@link LevelRecounter} and the {@link EmptyLabelMerger}, and logs and counts the results of their steps. */
    public static OwnerThread startExpiry(RaftNode node, CommandLog log, RuleMetrics metrics) {
        Client leader = Client.operator(new Actor("(leader)", node.id().name()));
        CommandLog counting =
                (step, waited, isWanted) -> log.append(step, waited, isWanted).whenComplete((outcome, failure) -> {
                    if (outcome != null) {
                        metrics.countExpired(step, outcome);
                    }
                });
        CommandAppender appender = new CommandAppender(counting);
        Function<Command, CompletableFuture<Outcome>> append = command -> appender.append(leader, command);
        OwnerThread thread = new OwnerThread("expiry");
        thread.every(Expirer.PAUSE_MILLIS, new Expirer(node::latest, append, () -> leads(node), System::nanoTime)::run);
        thread.every(Expirer.PAUSE_MILLIS, new EmptyLabelMerger(node::latest, append, () -> leads(node))::run);
        RunPruner pruner = new RunPruner(node::latest, append, () -> leads(node));
        thread.every(RunPruner.PAUSE_MILLIS, () -> pruner.run(Instant.now()));
        LevelRecounter recounter = new LevelRecounter(node::latest, append, () -> leads(node));
        thread.every(LevelRecounter.PAUSE_MILLIS, () -> recounter.run(Instant.now()));
        return thread;
    }

    public static OwnerThread startBacklogWatch(RaftNode node, CommandLog log, Supplier<TableQuota> quota) {
        OwnerThread thread = new OwnerThread("backlog");
        thread.every(
                BacklogWatch.PAUSE_MILLIS, new BacklogWatch(node::latest, log::append, () -> leads(node), quota)::run);
        return thread;
    }

    private static boolean leads(RaftNode node) {
        return node.status()
                .filter(status -> status.role() == RaftStatus.Role.LEADER)
                .isPresent();
    }
}
