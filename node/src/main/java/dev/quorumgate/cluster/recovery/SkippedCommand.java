package dev.quorumgate.cluster.recovery;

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
        return of(entry, new Subject(kind, List.of(), ""), List.of(), fault);
    }

    static SkippedCommand of(Batch entry, Command command, Throwable fault) {
        List<String> users = command instanceof Command.Request request ? request.userNames() : List.of();
        return of(entry, command.match(new Subjects()), users, fault);
    }

    private static SkippedCommand of(Batch entry, Subject subject, List<String> users, Throwable fault) {
        return new SkippedCommand(
                entry.index(),
                Instant.EPOCH.plusNanos(entry.proposedAtNanos()),
                subject.kind,
                subject.groups.stream().map(Object::toString).toList(),
                subject.source,
                users,
                fault.toString());
    }

    private record Subject(String kind, List<?> groups, String source) {}

    /** Extracts the type, groups and client address from a command. The type names match {@code log_entry.proto}. */
    private static final class Subjects implements Command.Cases<Subject> {
        @Override
        public Subject push(Command.Push command) {
            return new Subject("push", List.of(command.key()), command.source());
        }

        @Override
        public Subject recordFailure(Command.RecordFailure command) {
            return new Subject("record_failure", List.of(command.key()), command.source());
        }

        @Override
        public Subject noteRefusal(Command.NoteRefusal command) {
            return new Subject("note_refusal", List.of(command.key()), command.source());
        }

        @Override
        public Subject ping(Command.Ping command) {
            return new Subject("ping", List.of(command.key()), command.source());
        }

        @Override
        public Subject export(Command.Export command) {
            return new Subject("export", List.of(command.key()), command.source());
        }

        @Override
        public Subject pushGroups(Command.PushGroups command) {
            return new Subject(
                    "push_groups",
                    command.pushes().stream().map(Command.Push::key).toList(),
                    command.pushes().stream()
                            .map(Command.Push::source)
                            .findFirst()
                            .orElse(""));
        }

        @Override
        public Subject delete(Command.Delete command) {
            return new Subject("delete", List.of(command.key()), "");
        }

        @Override
        public Subject changeSeries(Command.ChangeSeries command) {
            return new Subject("change_series", List.of(command.key()), "");
        }

        @Override
        public Subject restoreSeries(Command.RestoreSeries command) {
            return new Subject("restore_series", List.of(command.key()), "");
        }

        @Override
        public Subject deleteMatching(Command.DeleteMatching command) {
            return new Subject("delete_matching", List.of(command.selector()), "");
        }

        @Override
        public Subject deleteGroups(Command.DeleteGroups command) {
            return new Subject("delete_groups", command.keys(), "");
        }

        @Override
        public Subject restore(Command.Restore command) {
            return new Subject("restore", command.keys(), "");
        }

        @Override
        public Subject expire(Command.Expire command) {
            return new Subject("expire", command.keys(), "");
        }

        @Override
        public Subject wipe(Command.Wipe command) {
            return new Subject("wipe", List.of(), "");
        }

        @Override
        public Subject setRules(Command.SetRules command) {
            return new Subject("set_rules", List.of(), "");
        }

        @Override
        public Subject resume(Command.Resume command) {
            return new Subject("resume", List.of(), "");
        }

        @Override
        public Subject request(Command.Request command) {
            return command.command().match(this);
        }

        @Override
        public Subject keyedPush(Command.KeyedPush command) {
            return push(command.push());
        }
    }
}
