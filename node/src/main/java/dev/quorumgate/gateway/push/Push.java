package dev.quorumgate.gateway.push;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import java.util.Optional;

/**
 * The parameters of a push to one group. The body is read separately.
 *
 * @param scope which stored metrics the push replaces
 * @param contentType the body's format, or empty if the client specified none
 * @param importedTimes for an import, the group's timestamps in the source Pushgateway
 * @param settings the job settings in the URL, as a ping without a result
 */
public record Push(
        GroupingKey key,
        Command.Scope scope,
        String contentType,
        Optional<Command.ImportMetadata> importedTimes,
        Optional<Ping> settings) {
    public Push(
            GroupingKey key, Command.Scope scope, String contentType, Optional<Command.ImportMetadata> importedTimes) {
        this(key, scope, contentType, importedTimes, Optional.empty());
    }

    public Push(GroupingKey key, Command.Scope scope, String contentType) {
        this(key, scope, contentType, Optional.empty());
    }
}
