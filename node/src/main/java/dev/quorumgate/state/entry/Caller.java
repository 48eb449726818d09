package dev.quorumgate.state.entry;

import dev.quorumgate.state.rules.Permissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The client of one command.
 *
 * @param sequence the sequence number of the command
 * @param userNames none for an operator or an anonymous client
 */
public record Caller(long sequence, Permissions permissions, List<String> userNames, Optional<UUID> idempotencyKey) {
    /** Returns an operator or the leader, which have all rights. */
    public static Caller operator(long sequence) {
        return new Caller(sequence, Permissions.ALL, List.of(), Optional.empty());
    }

    public Caller withKey(Optional<UUID> key) {
        return new Caller(sequence, permissions, userNames, key);
    }
}
