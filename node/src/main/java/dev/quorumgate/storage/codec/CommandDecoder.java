package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.log.ChangeSeries;
import dev.quorumgate.proto.log.Client;
import dev.quorumgate.proto.log.DeleteGroups;
import dev.quorumgate.proto.log.DeleteMatching;
import dev.quorumgate.proto.log.Export;
import dev.quorumgate.proto.log.NoteRefusal;
import dev.quorumgate.proto.log.Ping;
import dev.quorumgate.proto.log.Push;
import dev.quorumgate.proto.log.RecordFailure;
import dev.quorumgate.proto.log.RestoreSeries;
import dev.quorumgate.proto.log.SetPauses;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.InvalidSelectorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Converts the protobuf messages in a log entry to commands. */
final class CommandDecoder {
    private final String entryName;

    /**
     * Creates a decoder for one log entry.
     *
     * @param entryName the entry's name in error messages
     */
    CommandDecoder(String entryName) {
        this.entryName = entryName;
    }

    /**
     * Decodes a command, including its user names and idempotency key.
     *
     * @throws IOException if a newer version wrote the command, or it contains values that no node writes
     */
    Command decode(dev.quorumgate.proto.log.Command command) throws IOException {
        if (command.hasOperator() && command.hasPush()) {
            Client operator = command.getOperator();
            return new Command.KeyedPush(
                    decode(command.getPush()), new UUID(operator.getKeyHigh(), operator.getKeyLow()));
        }
        if (!command.hasClient()) {
            return decodeByKind(command);
        }
        Client client = command.getClient();
        return new Command.Request(
                decodeByKind(command),
                client.getUserNamesList(),
                client.hasKeyHigh()
                        ? Optional.of(new UUID(client.getKeyHigh(), client.getKeyLow()))
                        : Optional.empty());
    }

    private Command decodeByKind(dev.quorumgate.proto.log.Command command) throws IOException {
        return switch (command.getKindCase()) {
            case PUSH -> decode(command.getPush());
            case PUSH_GROUPS -> {
                List<Command.Push> pushes = new ArrayList<>();
                for (Push push : command.getPushGroups().getPushesList()) {
                    pushes.add(decode(push));
                }
                yield new Command.PushGroups(pushes);
            }
            case RECORD_FAILURE -> {
                RecordFailure failure = command.getRecordFailure();
                yield new Command.RecordFailure(
                        decode(failure.getKey()),
                        Reason.fromMessage(failure.getReason(), failure.getTypedReason()),
                        decode(failure.getLimits()),
                        failure.getSource());
            }
            case NOTE_REFUSAL -> {
                NoteRefusal note = command.getNoteRefusal();
                yield new Command.RecordRefusal(
                        decode(note.getKey()),
                        Reason.fromMessage(note.getReason(), note.getTypedReason()),
                        note.getSource());
            }
            case PING -> decode(command.getPing());
            case EXPORT -> decode(command.getExport());
            case DELETE -> new Command.Delete(decode(command.getDelete().getKey()));
            case DELETE_MATCHING -> decode(command.getDeleteMatching());
            case DELETE_GROUPS -> {
                DeleteGroups delete = command.getDeleteGroups();
                yield new Command.DeleteGroups(
                        decodeKeys(delete.getKeysList()),
                        switch (delete.getPurpose()) {
                            case DELETE -> Command.Purpose.DELETE;
                            case RETIRE -> Command.Purpose.RETIRE;
                            case FORGET -> Command.Purpose.FORGET;
                            case UNRECOGNIZED -> throw unknownContentError("a deletion");
                        },
                        delete.hasDeletion() ? OptionalLong.of(delete.getDeletion()) : OptionalLong.empty(),
                        delete.getHasMore());
            }
            case RESTORE ->
                new Command.Restore(
                        decodeKeys(command.getRestore().getKeysList()),
                        command.getRestore().getDeletionsList(),
                        command.getRestore().getChecked(),
                        decode(command.getRestore().getLimits()));
            case CHANGE_SERIES -> decode(command.getChangeSeries());
            case RESTORE_SERIES -> {
                RestoreSeries restore = command.getRestoreSeries();
                yield new Command.RestoreSeries(
                        decode(restore.getKey()),
                        restore.getDeletion(),
                        restore.getChecked(),
                        decode(restore.getLimits()));
            }
            case WIPE -> new Command.Wipe();
            case SET_RULES ->
                new Command.SetRules(
                        RulesPredecoder.decode(command.getSetRules()),
                        command.hasIfRulesVersion()
                                ? OptionalLong.of(command.getIfRulesVersion())
                                : OptionalLong.empty());
            case EXPIRE ->
                new Command.Expire(
                        command.getExpire().getClockNanos(),
                        command.getExpire().getElapsedNanos(),
                        decodeKeys(command.getExpire().getKeysList()));
            case RESUME -> new Command.Resume(command.getResume().getId());
            case SET_PAUSES -> decode(command.getSetPauses());
            case KIND_NOT_SET -> throw unknownContentError("a command");
        };
    }

    private Command decode(ChangeSeries change) throws IOException {
        Command.SeriesAction action = switch (change.getAction()) {
            case DELETE -> Command.SeriesAction.DELETE;
            case EXPIRE -> Command.SeriesAction.EXPIRE;
            case MERGE -> Command.SeriesAction.MERGE;
            case RECOUNT -> Command.SeriesAction.RECOUNT;
            default -> throw unknownContentError("a change of series");
        };
        return new Command.ChangeSeries(
                decode(change.getKey()),
                action,
                decodeFamilies(change.getSeriesList()),
                change.hasDeletion() ? OptionalLong.of(change.getDeletion()) : OptionalLong.empty(),
                change.getHasMore());
    }

    private static Command decode(SetPauses pauses) {
        return new Command.SetPauses(
                pauses.getJob(),
                pauses.getChecksList().stream()
                        .map(check -> new Command.PausedCheck(decode(check.getKey()), decode(check.getGroup())))
                        .toList(),
                Duration.ofMillis(pauses.getDurationMillis()),
                pauses.getUser(),
                pauses.getSource(),
                pauses.getNote());
    }

    private Command.Ping decode(Ping ping) throws IOException {
        Command.Signal signal = switch (ping.getSignal()) {
            case START -> Command.Signal.START;
            case LOG -> Command.Signal.LOG;
            case EXIT -> Command.Signal.EXIT;
            case FAIL -> Command.Signal.FAIL;
            default -> throw unknownContentError("a ping");
        };
        return new Command.Ping(
                decode(ping.getKey()),
                signal,
                ping.getExitCode(),
                ping.getRunId(),
                ping.getOutput(),
                ping.getHost(),
                RulesCodec.decodeSettings(ping.getSettings()),
                Reason.fromMessage(ping.getMistake(), ping.getTypedMistake()),
                Reason.fromMessage(ping.getScheduleError(), ping.getTypedScheduleError()),
                Reason.fromMessage(ping.getFailureReason(), ping.getTypedFailureReason()),
                ping.getChecked(),
                decode(ping.getLimits()),
                ping.getSource());
    }

    private Command decode(Export export) throws IOException {
        List<Command.Points> metrics = new ArrayList<>();
        for (Export.Points points : export.getMetricsList()) {
            try {
                metrics.add(PointsCodec.decode(points));
            } catch (IOException e) {
                throw unknownContentError("an export (" + e.getMessage() + ")");
            }
        }
        if (export.hasProcess()
                && metrics.stream()
                        .anyMatch(
                                each -> each.pointKeys().size() != each.family().metricCount())) {
            throw unknownContentError("an export without the places of its points");
        }
        return new Command.Export(
                decode(export.getKey()),
                List.copyOf(export.getResourceLabelsList()),
                export.hasProcess() ? Optional.of(PointsCodec.decodeProcess(export.getProcess())) : Optional.empty(),
                metrics,
                export.getId(),
                export.getContinuation(),
                PointsCodec.decode(export.getRefused()),
                export.getChecked(),
                decode(export.getLimits()),
                export.getSenderBytesMax(),
                export.getSource());
    }

    private List<MetricFamily> decodeFamilies(List<ByteString> encoded) throws IOException {
        List<MetricFamily> families = new ArrayList<>(encoded.size());
        for (ByteString family : encoded) {
            try {
                families.add(FamilyCodec.decode(family));
            } catch (IOException e) {
                throw unknownContentError("a family (" + e.getMessage() + ")");
            }
        }
        return families;
    }

    private List<MetricFamily> decompressFamilies(ByteString compressed) throws IOException {
        try {
            return PushCompression.decompress(compressed);
        } catch (IOException e) {
            throw unknownContentError("a packed family (" + e.getMessage() + ")");
        }
    }

    private Command.Push decode(Push push) throws IOException {
        List<MetricFamily> families = push.getPackedFamilies().isEmpty()
                ? decodeFamilies(push.getFamiliesList())
                : decompressFamilies(push.getPackedFamilies());
        Command.Scope scope = switch (push.getScope()) {
            case GROUP -> Command.Scope.GROUP;
            case NAMED_FAMILIES -> Command.Scope.NAMED_FAMILIES;
            default -> throw unknownContentError("a push of a scope");
        };
        return new Command.Push(
                decode(push.getKey()),
                families,
                scope,
                push.getChecked(),
                decode(push.getLimits()),
                push.getSource(),
                push.hasImported()
                        ? Optional.of(new Command.ImportMetadata(
                                push.getImported().getPushedAtNanos(),
                                push.getImported().getFailedAtNanos(),
                                push.getImported().getUndoesDeletion(),
                                push.getImported().getAddsToTotals(),
                                push.getImported().hasSaved()
                                        ? Optional.of(GroupBackupStateCodec.decode(
                                                push.getImported().getSaved()))
                                        : Optional.empty()))
                        : Optional.empty(),
                push.hasSettings() ? Optional.of(decode(push.getSettings())) : Optional.empty());
    }

    private Command decode(DeleteMatching delete) throws IOException {
        try {
            return new Command.DeleteMatching(
                    SelectorCodec.decode(delete.getMatchersList()),
                    delete.hasExpectedCount() ? OptionalLong.of(delete.getExpectedCount()) : OptionalLong.empty(),
                    delete.hasStepsMax() ? delete.getStepsMax() : Command.DeleteMatching.UNLIMITED_STEPS,
                    delete.hasSeenSequence() ? OptionalLong.of(delete.getSeenSequence()) : OptionalLong.empty());
        } catch (IllegalArgumentException e) {
            throw unknownContentError("a label matcher");
        } catch (InvalidSelectorException e) {
            throw new IOException(entryName + " holds a selector that no node sends: " + e.getMessage(), e);
        }
    }

    private static StoreLimits decode(dev.quorumgate.proto.log.StoreLimits limits) {
        return new StoreLimits(
                limits.hasGroups() ? limits.getGroups() : StoreLimits.NONE,
                limits.hasSeries() ? limits.getSeries() : StoreLimits.NONE);
    }

    private static GroupingKey decode(dev.quorumgate.proto.log.GroupingKey key) {
        List<Label> labels = new ArrayList<>(key.getLabelsCount());
        for (dev.quorumgate.proto.log.Label label : key.getLabelsList()) {
            labels.add(new Label(label.getName(), label.getValue()));
        }
        return GroupingKey.of(labels);
    }

    private static List<GroupingKey> decodeKeys(List<dev.quorumgate.proto.log.GroupingKey> keys) {
        return keys.stream().map(key -> decode(key)).toList();
    }

    private IOException unknownContentError(String description) {
        return new IOException(
                entryName + " holds " + description + " that this node does not know; upgrade it, its data is intact");
    }
}
