package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.proto.store.KeyRecord;
import dev.quorumgate.proto.store.RulesRecord;
import dev.quorumgate.proto.store.SenderRecord;
import dev.quorumgate.proto.store.Usage;
import dev.quorumgate.state.apply.ViewBuilder;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.AppliedBatches;
import dev.quorumgate.state.view.ExpiryClock;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.codec.RulesCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Encodes and decodes the records that exist only in a store with rules: the active rules, idempotency keys, and each
 * node's recently applied batches.
 */
final class RuleRecords {
    private RuleRecords() {}

    /** Returns the fields that change with each tick of the expiry clock, and with pushes that count toward a limit. */
    static RulesRecord encodeClockAndUsage(ActiveRules rules) {
        return RulesRecord.newBuilder()
                .setVersion(rules.version())
                .setClockStartNanos(rules.clock().startNanos())
                .setClockNanos(rules.clock().nowNanos())
                .addAllUsage(encodeUsage(rules.usage()))
                .build();
    }

    /** Returns the fields that change only with the version. */
    static RulesRecord encodeDocument(ActiveRules rules) {
        return RulesRecord.newBuilder()
                .setDocument(RulesCodec.encode(rules.document()))
                .addAllScheduledSinceNanos(rules.scheduledSince())
                .build();
    }

    static void restoreRules(RulesRecord record, ViewBuilder builder) {
        builder.setRules(
                RulesCodec.decode(record.getDocument()),
                record.getVersion(),
                new ExpiryClock(record.getClockStartNanos(), record.getClockNanos()),
                record.getScheduledSinceNanosList(),
                decodeUsage(record.getUsageList()));
    }

    static List<Usage> encodeUsage(List<ActiveRules.Usage> usage) {
        return usage.stream()
                .map(each -> Usage.newBuilder()
                        .setGroups(each.groups())
                        .setSeries(each.series())
                        .build())
                .toList();
    }

    static List<ActiveRules.Usage> decodeUsage(List<Usage> records) {
        return records.stream()
                .map(each -> new ActiveRules.Usage(each.getGroups(), each.getSeries()))
                .toList();
    }

    static byte[] encodeIdempotencyKey(IdempotencyKeys.AcceptedRequest use) {
        return KeyRecord.newBuilder()
                .setJob(use.job())
                .setFingerprint(use.fingerprint())
                .setSequence(use.sequence())
                .setTimeNanos(use.timeNanos())
                .build()
                .toByteArray();
    }

    static IdempotencyKeys.AcceptedRequest decodeIdempotencyKey(String id, byte[] value)
            throws InvalidProtocolBufferException {
        KeyRecord record = KeyRecord.parseFrom(value);
        return new IdempotencyKeys.AcceptedRequest(
                UUID.fromString(id),
                record.getJob(),
                record.getFingerprint(),
                record.getSequence(),
                record.getTimeNanos());
    }

    static byte[] encodeProposer(AppliedBatches.Proposer proposer) {
        SenderRecord.Builder record = SenderRecord.newBuilder().setSequence(proposer.sequence());
        proposer.calls()
                .forEach(call ->
                        record.addCallsBuilder().setId(call.id()).setOutcomes(OutcomeCodec.encode(call.outcomes())));
        return record.build().toByteArray();
    }

    static AppliedBatches.Proposer decodeProposer(String id, byte[] value) throws InvalidProtocolBufferException {
        SenderRecord record = SenderRecord.parseFrom(value);
        List<AppliedBatches.AppliedBatch> calls = new ArrayList<>();
        for (SenderRecord.Call call : record.getCallsList()) {
            calls.add(new AppliedBatches.AppliedBatch(call.getId(), OutcomeCodec.decode(call.getOutcomes())));
        }
        return new AppliedBatches.Proposer(id, record.getSequence(), calls);
    }
}
