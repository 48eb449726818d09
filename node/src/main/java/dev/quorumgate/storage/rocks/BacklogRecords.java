package dev.quorumgate.storage.rocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.BacklogRecord;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidSelectorException;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.storage.codec.RulesCodec;
import dev.quorumgate.storage.codec.SelectorCodec;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes and decodes the store record for the backlog: the deletions and the rule change that are still in progress.
 */
final class BacklogRecords {
    private BacklogRecords() {}

    static byte[] encodeBacklog(Backlog backlog) {
        BacklogRecord.Builder record = BacklogRecord.newBuilder();
        for (Backlog.Deletion deletion : backlog.deletions()) {
            record.addDeletionsBuilder()
                    .setSelector(encode(deletion.selector()))
                    .addAllPermitted(deletion.permitted().stream()
                            .map(each -> encode(each))
                            .toList())
                    .setSeenSequence(deletion.seenSequence())
                    .setNextKey(ByteString.copyFrom(deletion.nextKey().encoded()))
                    .setSoFar(encode(deletion.partialResult()));
        }
        backlog.rules()
                .ifPresent(change -> record.getRuleChangeBuilder()
                        .setId(change.id())
                        .setDocument(RulesCodec.encode(change.document()))
                        .addAllUsage(RuleRecords.encodeUsage(change.usage()))
                        .setRule(change.ruleIndex())
                        .setNextKey(ByteString.copyFrom(change.nextKey().encoded())));
        backlog.trashBytesGoal().ifPresent(record::setTrashBytesGoal);
        backlog.results().forEach(result -> record.addResults(encode(result)));
        return record.build().toByteArray();
    }

    static Backlog decodeBacklog(byte[] value) throws InvalidProtocolBufferException {
        BacklogRecord record = BacklogRecord.parseFrom(value);
        return new Backlog(
                true,
                record.getDeletionsList().stream().map(each -> decode(each)).toList(),
                record.hasRuleChange() ? Optional.of(decode(record.getRuleChange())) : Optional.empty(),
                record.hasTrashBytesGoal() ? OptionalLong.of(record.getTrashBytesGoal()) : OptionalLong.empty(),
                record.getResultsList().stream().map(each -> decode(each)).toList());
    }

    private static BacklogRecord.Selector encode(GroupSelector selector) {
        return BacklogRecord.Selector.newBuilder()
                .addAllMatchers(SelectorCodec.encode(selector))
                .build();
    }

    private static BacklogRecord.Result encode(Backlog.Result result) {
        return BacklogRecord.Result.newBuilder()
                .setId(result.id())
                .setDeletedGroups(result.deletedGroups())
                .setNotRestorable(result.notRestorable())
                .build();
    }

    private static Backlog.Deletion decode(BacklogRecord.Deletion deletion) {
        return new Backlog.Deletion(
                decode(deletion.getSelector()),
                deletion.getPermittedList().stream().map(each -> decode(each)).toList(),
                deletion.getSeenSequence(),
                GroupingKey.decode(deletion.getNextKey().toByteArray()),
                decode(deletion.getSoFar()));
    }

    private static Backlog.RuleChange decode(BacklogRecord.RuleChange change) {
        return new Backlog.RuleChange(
                change.getId(),
                RulesCodec.decode(change.getDocument()),
                RuleRecords.decodeUsage(change.getUsageList()),
                change.getRule(),
                GroupingKey.decode(change.getNextKey().toByteArray()));
    }

    private static GroupSelector decode(BacklogRecord.Selector selector) {
        try {
            return SelectorCodec.decode(selector.getMatchersList());
        } catch (InvalidSelectorException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Backlog.Result decode(BacklogRecord.Result result) {
        return new Backlog.Result(result.getId(), result.getDeletedGroups(), result.getNotRestorable());
    }
}
