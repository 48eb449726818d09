package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.GroupBackupState;
import dev.quorumgate.state.command.PushCommands;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.EncodedCommand;
import dev.quorumgate.storage.codec.GroupBackupStateCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the commands that a node applies when a group is imported from a backup, including a round trip through the
 * log encoding.
 */
public final class BackupImportCommands {
    private BackupImportCommands() {}

    public static List<Command> of(Group group, long savedAtNanos) throws Exception {
        return of(group, savedAtNanos, new PushPolicy(true, PushLimits.UNLIMITED, StoreLimits.UNLIMITED));
    }

    public static List<Command> of(Group group, long savedAtNanos, PushPolicy rules) throws Exception {
        return of(group, savedAtNanos, rules, GroupBackupState.TotalsContext.NONE);
    }

    static List<Command> of(Group group, long savedAtNanos, PushPolicy rules, GroupBackupState.TotalsContext totals)
            throws Exception {
        return of(
                GroupSplitter.toRequests(
                        group, new GroupSplitter.Context(savedAtNanos, false, Optional.empty(), totals, List.of())),
                rules);
    }

    static List<Command> of(List<PushRequest> requests, PushPolicy rules) throws Exception {
        List<EncodedCommand> commands = new ArrayList<>();
        for (PushRequest request : requests) {
            Command command = PushCommands.buildCommand(
                    GroupingKey.of(request.getLabelsList().stream()
                            .map(label -> new Label(label.getName(), label.getValue()))
                            .toList()),
                    PushBody.of(request.getBody().toByteArray())
                            .parse(request.getContentType(), NameRules.UTF8, size -> {}),
                    Command.Scope.NAMED_FAMILIES,
                    rules,
                    "");
            if (!(command instanceof Command.Push push)) {
                return List.of(); // format 7 could store an inconsistent group, which a node rejects
            }
            commands.add(CommandCodec.encode(push.asImport(new Command.ImportMetadata(
                    request.getPushedAtNanos(),
                    request.getFailedAtNanos(),
                    false,
                    false,
                    Optional.of(GroupBackupStateCodec.decode(request.getSavedGroup()))))));
        }
        Batch batch = CommandCodec.decode(1, ByteBuffer.wrap(CommandCodec.encode(commands)));
        return batch.commands();
    }
}
