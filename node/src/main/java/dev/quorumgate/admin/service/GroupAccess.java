package dev.quorumgate.admin.service;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.LongSupplier;

/**
 * Access to groups, with the settings of this node.
 *
 * @param trashBytesMax the room that the trash would have now if this node were the leader
 */
public record GroupAccess(GroupsReader reader, CommandLog log, PushService pushes, LongSupplier trashBytesMax) {
    /** Which names metrics and labels may have. */
    NameRules names() {
        return pushes.settings().names();
    }

    /** Carries out a command with all its steps, and writes it to the audit log. */
    CompletableFuture<Outcome> append(Actor operator, Command command) {
        return AuditLog.run(operator, command, log::append, log::append, ForkJoinPool.commonPool());
    }
}
