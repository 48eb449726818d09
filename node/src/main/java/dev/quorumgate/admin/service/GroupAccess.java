package dev.quorumgate.admin.service;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushRules;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Predicate;

/**
 * Access to groups, with the settings of this node.
 *
 * @param names that metrics and labels may have
 * @param rules for pushes
 * @param bodyBytesMax size limit of a push
 * @param canLogIn whether HTTP clients of this node can have a user name
 */
public record GroupAccess(
        GroupsReader reader,
        CommandLog log,
        NameRules names,
        PushRules rules,
        int bodyBytesMax,
        Predicate<String> canLogIn) {
    /** Carries out a command with all its steps, and writes it to the audit log. */
    CompletableFuture<Outcome> append(Actor operator, Command command) {
        return AuditLog.run(operator, command, log::append, log::append, ForkJoinPool.commonPool());
    }
}
