package dev.quorumgate.state.entry;

import dev.quorumgate.state.rules.Permissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The client that issued a command.
 *
 * @param sequence the command's sequence number
 * @param userNames the client's user names, or empty for an operator or an anonymous client
 */
public record Caller(long sequence, Permissions permissions, List<String> userNames, Optional<UUID> idempotencyKey) {
    /** Returns a caller with all permissions, for commands from an operator or the leader. */
    public static Caller operator(long sequence) {
        return new Caller(sequence, Permissions.ALL, List.of(), Optional.empty());
    }

    public Caller withIdempotencyKey(Optional<UUID> key) {
        return new Caller(sequence, permissions, userNames, key);
    }
}
