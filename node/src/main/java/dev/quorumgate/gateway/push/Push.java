package dev.quorumgate.gateway.push;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import java.util.Optional;

/**
 * A push to one group, without its body.
 *
 * @param scope what it replaces
 * @param contentType the format of the body; empty if the client has not named one
 * @param importedTimes the times that the group had in the Pushgateway from which it is imported
 */
public record Push(GroupingKey key, Command.Scope scope, String contentType, Optional<Command.Times> importedTimes) {
    public Push(GroupingKey key, Command.Scope scope, String contentType) {
        this(key, scope, contentType, Optional.empty());
    }
}
