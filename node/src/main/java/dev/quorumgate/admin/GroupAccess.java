package dev.quorumgate.admin;

import dev.quorumgate.audit.Actor;
import dev.quorumgate.audit.AuditLog;
import dev.quorumgate.exposition.NameRules;
import dev.quorumgate.groups.Command;
import dev.quorumgate.groups.CommandLog;
import dev.quorumgate.groups.GroupsReader;
import dev.quorumgate.groups.Outcome;
import dev.quorumgate.groups.PushRules;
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
