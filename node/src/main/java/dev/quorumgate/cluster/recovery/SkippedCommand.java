package dev.quorumgate.cluster.recovery;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import java.time.Instant;
import java.util.List;

/**
 * A command, or a log entry's timestamp, that a recovery skips because it cannot be applied.
 *
 * @param time the time at which the leader appended the entry
 * @param kind the command type, or {@link #ENTRY_TIME}
 * @param groups the command's grouping keys, or its selector
 * @param source the client's address, or empty if the command does not record it
 * @param users the client's user names
 */
public record SkippedCommand(
        long index, Instant time, String kind, List<String> groups, String source, List<String> users, String error) {
    /**
     * The kind reported for an entry that fails even without its commands, and is applied with the previous entry's
     * timestamp instead.
     */
    static final String ENTRY_TIME = "entry_time";

    static SkippedCommand of(Batch entry, String kind, Throwable fault) {
        return of(entry, new CommandSummary(kind, List.of(), ""), List.of(), fault);
    }

    static SkippedCommand of(Batch entry, Command command, Throwable fault) {
        List<String> users = command instanceof Command.Request request ? request.userNames() : List.of();
        return of(entry, command.accept(new CommandSummarizer()), users, fault);
    }

    private static SkippedCommand of(Batch entry, CommandSummary summary, List<String> users, Throwable fault) {
        return new SkippedCommand(
                entry.index(),
                Instant.EPOCH.plusNanos(entry.proposedAtNanos()),
                summary.kind,
                summary.groups.stream().map(Object::toString).toList(),
                summary.source,
                users,
                fault.toString());
    }

    private record CommandSummary(String kind, List<?> groups, String source) {}

    /** Extracts the type, groups and client address from a command. The type names match {@code log_entry.proto}. */
    private static final class CommandSummarizer implements Command.Visitor<CommandSummary> {
        @Override
        public CommandSummary visitPush(Command.Push command) {
            return new CommandSummary("push", List.of(command.key()), command.source());
        }

        @Override
        public CommandSummary visitRecordFailure(Command.RecordFailure command) {
            return new CommandSummary("record_failure", List.of(command.key()), command.source());
        }

        @Override
        public CommandSummary visitRecordRefusal(Command.RecordRefusal command) {
            return new CommandSummary("note_refusal", List.of(command.key()), command.source());
        }

        @Override
        public CommandSummary visitPing(Command.Ping command) {
            return new CommandSummary("ping", List.of(command.key()), command.source());
        }

        @Override
        public CommandSummary visitSetPauses(Command.SetPauses command) {
            return new CommandSummary("set_pauses", List.of(GroupingKey.ofJob(command.job())), command.source());
        }

        @Override
        public CommandSummary visitExport(Command.Export command) {
            return new CommandSummary("export", List.of(command.key()), command.source());
        }

        @Override
        public CommandSummary visitPushGroups(Command.PushGroups command) {
            return new CommandSummary(
                    "push_groups",
                    command.pushes().stream().map(Command.Push::key).toList(),
                    command.pushes().stream()
                            .map(Command.Push::source)
                            .findFirst()
                            .orElse(""));
        }

        @Override
        public CommandSummary visitDelete(Command.Delete command) {
            return new CommandSummary("delete", List.of(command.key()), "");
        }

        @Override
        public CommandSummary visitChangeSeries(Command.ChangeSeries command) {
            return new CommandSummary("change_series", List.of(command.key()), "");
        }

        @Override
        public CommandSummary visitRestoreSeries(Command.RestoreSeries command) {
            return new CommandSummary("restore_series", List.of(command.key()), "");
        }

        @Override
        public CommandSummary visitDeleteMatching(Command.DeleteMatching command) {
            return new CommandSummary("delete_matching", List.of(command.selector()), "");
        }

        @Override
        public CommandSummary visitDeleteGroups(Command.DeleteGroups command) {
            return new CommandSummary("delete_groups", command.keys(), "");
        }

        @Override
        public CommandSummary visitRestore(Command.Restore command) {
            return new CommandSummary("restore", command.keys(), "");
        }

        @Override
        public CommandSummary visitExpire(Command.Expire command) {
            return new CommandSummary("expire", command.keys(), "");
        }

        @Override
        public CommandSummary visitWipe(Command.Wipe command) {
            return new CommandSummary("wipe", List.of(), "");
        }

        @Override
        public CommandSummary visitSetRules(Command.SetRules command) {
            return new CommandSummary("set_rules", List.of(), "");
        }

        @Override
        public CommandSummary visitResume(Command.Resume command) {
            return new CommandSummary("resume", List.of(), "");
        }

        @Override
        public CommandSummary visitRequest(Command.Request command) {
            return command.command().accept(this);
        }

        @Override
        public CommandSummary visitKeyedPush(Command.KeyedPush command) {
            return visitPush(command.push());
        }
    }
}
