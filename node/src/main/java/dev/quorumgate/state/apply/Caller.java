package dev.quorumgate.state.apply;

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
record Caller(long sequence, Permissions rights, List<String> userNames, Optional<UUID> idempotencyKey) {
    /** Returns an operator or the leader, which have all rights. */
    static Caller operator(long sequence) {
        return new Caller(sequence, Permissions.ALL, List.of(), Optional.empty());
    }

    Caller withKey(Optional<UUID> key) {
        return new Caller(sequence, rights, userNames, key);
    }
}
