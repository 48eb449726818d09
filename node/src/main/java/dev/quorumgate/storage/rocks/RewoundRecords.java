package dev.quorumgate.storage.rocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.TotalTimestamps;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.store.FamilyRecord;
import dev.quorumgate.proto.store.ForgottenRecord;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.ImportedRecord;
import dev.quorumgate.proto.store.JobRecord;
import dev.quorumgate.proto.store.KeyRecord;
import dev.quorumgate.proto.store.LedgerRecord;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.proto.store.RefusedRecord;
import dev.quorumgate.proto.store.RulesRecord;
import dev.quorumgate.proto.store.RunRecord;
import dev.quorumgate.proto.store.RunsRecord;
import dev.quorumgate.proto.store.SeriesRecord;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.entry.RunCounter;
import dev.quorumgate.state.exports.ProcessTimestamps;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.SenderTombstones;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A cursor that corrects every cluster timestamp in a store's records with a {@link TimeRewind}, for
 * {@code backup rewind}. Not thread-safe.
 */
public final class RewoundRecords implements RecordCursor {
    private static final Set<String> EXPIRY_READINGS = Set.of("renewed_nanos", "clock_start_nanos", "clock_nanos");

    private final RecordCursor records;
    private final TimeRewind rewind;
    private final long stateHash;

    /**
     * Maps the old IDs of open runs to their new IDs, which the run counters need because an ID depends on the run's
     * start time. Filled from the group records, which precede the run counter records.
     */
    private final Map<Long, Long> newRunIds = new HashMap<>();

    private byte[] groupKey = StoreKeys.meta();
    private byte[] value = {};

    /**
     * Creates a cursor that rewinds the timestamps in the given records.
     *
     * @param stateHash the state hash to write to the meta record; see {@link StoreLoader#rehash}
     */
    public RewoundRecords(RecordCursor records, TimeRewind rewind, long stateHash) {
        this.records = records;
        this.rewind = rewind;
        this.stateHash = stateHash;
    }

    @Override
    public boolean next() throws IOException {
        boolean hasNext = records.next();
        if (hasNext) {
            value = StoreKeys.isFamilyOf(groupKey, key())
                    ? ofFamily(key(), records.value())
                    : rewound(key(), records.value());
        }
        return hasNext;
    }

    @Override
    public byte[] key() {
        return records.key();
    }

    @Override
    public byte[] value() {
        return value;
    }

    private byte[] rewound(byte[] key, byte[] old) throws IOException {
        return switch (key[0]) {
            case StoreKeys.META -> meta(StoreRecords.meta(old));
            case StoreKeys.GROUP, StoreKeys.DELETED, StoreKeys.DELETED_SERIES, StoreKeys.GONE -> {
                groupKey = key;
                yield group(GroupRecord.parseFrom(old).toBuilder());
            }
            case StoreKeys.JOB -> bytes(JobRecord.parseFrom(old));
            case StoreKeys.RULES -> bytes(RulesRecord.parseFrom(old));
            case StoreKeys.IDEMPOTENCY_KEY -> bytes(KeyRecord.parseFrom(old));
            case StoreKeys.IMPORTED -> bytes(ImportedRecord.parseFrom(old));
            case StoreKeys.REFUSED -> bytes(RefusedRecord.parseFrom(old));
            case StoreKeys.FORGOTTEN -> forgotten(ForgottenRecord.parseFrom(old));
            case StoreKeys.EXPORTER -> {
                Sender row = SenderRecords.exporterOf(StoreKeys.nameOf(key), old);
                yield SenderRecords.exporter(
                        ProcessTimestamps.mapped(row, nanos -> rewind.relative(nanos, row.seenNanos())));
            }
            case StoreKeys.MARKS -> SenderTombstones.withTimes(old, rewind::seconds);
            case StoreKeys.LEDGER -> ledger(LedgerRecord.parseFrom(old).toBuilder());
            case StoreKeys.NAME, StoreKeys.PROPOSER, StoreKeys.BACKLOG -> old;
            default -> throw new IllegalStateException("a record has the unknown kind " + key[0]);
        };
    }

    private byte[] meta(MetaRecord meta) {
        return StoreRecords.meta(
                meta.getFormatVersion(),
                meta.getLogFormat(),
                meta.getClusterId(),
                meta.getAppliedTerm(),
                new StateView.Position(
                        meta.getAppliedIndex(), meta.getSequence(), rewind.time(meta.getTimeNanos()), stateHash));
    }

    private byte[] group(GroupRecord.Builder group) throws IOException {
        GroupingKey key = StoreKeys.groupOf(groupKey);
        for (RunsRecord.Start start : group.getRuns().getOpenList()) {
            newRunIds.put(
                    RunCounter.idOfStart(key, start.getTimeNanos(), start.getId()),
                    RunCounter.idOfStart(key, rewind.time(start.getTimeNanos()), start.getId()));
        }
        GroupRecord.Pace pace = group.getPace();
        if (pace.getLastNanos() > rewind.limitNanos() && pace.getPauseSeconds() >= rewind.aheadSeconds()) {
            group.getPaceBuilder().setPauseSeconds((int) (pace.getPauseSeconds() - rewind.aheadSeconds()));
        }
        if (group.hasRemains()) {
            GroupRecord.Remains.Builder remains = group.getRemainsBuilder();
            remains.setLedger(
                    mapped(LedgerRecord.parseFrom(remains.getLedger())).toByteString());
            if (remains.hasRefusal()) {
                remains.setRefusal(
                        mapped(RefusedRecord.parseFrom(remains.getRefusal())).toByteString());
            }
        }
        return bytes(group.build());
    }

    private byte[] forgotten(ForgottenRecord share) {
        return share.toBuilder()
                .setStartNanos(rewind.roundedUp(share.getStartNanos()))
                .setSeenNanos(rewind.roundedUp(share.getSeenNanos()))
                .build()
                .toByteArray();
    }

    private byte[] ledger(LedgerRecord.Builder ledger) {
        for (int id = 0; id < ledger.getOpenCount(); id += 3) {
            Long newId = newRunIds.get(ledger.getOpen(id));
            // A run that started before the clock jump already has the correct deadline.
            if (newId == null || newId != ledger.getOpen(id)) {
                ledger.setOpen(id, newId == null ? ledger.getOpen(id) : newId);
                ledger.setOpen(id + 1, rewind.deadline(ledger.getOpen(id + 1)));
            }
        }
        if (ledger.getLongestSeconds() > rewind.aheadSeconds()) {
            ledger.clearLongestSeconds();
        }
        return bytes(ledger.build());
    }

    private byte[] ofFamily(byte[] key, byte[] old) throws IOException {
        String name = StoreKeys.familyNameOf(groupKey, key);
        if (StoreKeys.labelsOf(groupKey, key) != null) {
            SeriesRecord series = SeriesRecord.parseFrom(old);
            return bytes(series.toBuilder()
                    .setValue(ByteString.copyFrom(sample(name, series.getValue().toByteArray())))
                    .build());
        }
        FamilyRecord family = FamilyRecord.parseFrom(old);
        FamilyMetadata metadata =
                new FamilyMetadata(name, StoreRecords.type(family.getType(), name), Optional.empty(), Optional.empty());
        MetricFamily.Builder next = new MetricFamily.Builder();
        MetricCursor series = MetricFamily.ofCanonical(
                        metadata, family.getMetrics().toByteArray())
                .cursor();
        while (series.nextMetric()) {
            next.add(series, sample(name, series.value()));
        }
        return bytes(family.toBuilder()
                .setMetrics(ByteString.copyFrom(next.build(metadata).metrics()))
                .build());
    }

    private byte[] sample(String name, byte[] old) {
        Metric before = CumulativeToDelta.decode(old);
        Metric.Builder after = TotalTimestamps.mapped(before, rewind::time);
        long nanos = Math.min(rewind.latestNanos(), (long) (before.getGauge().getValue() * 1e9));
        if (RunFamilies.has(name) && name.endsWith("_time_seconds") && rewind.time(nanos) != nanos) {
            after.getGaugeBuilder().setValue(TimeFamilies.seconds(rewind.time(nanos)));
        }
        return after.build().equals(before) ? old : after.build().toByteArray();
    }

    private byte[] bytes(Message record) {
        return mapped(record).toByteArray();
    }

    /**
     * Returns a copy of the message with all timestamps rewound. Timestamp fields are recognized by the suffix
     * {@code _nanos}, so a new field needs no code here.
     */
    private Message mapped(Message record) {
        if (record instanceof JobRecord job) {
            return history(job);
        }
        if (record instanceof RunRecord run) {
            boolean spansTheJump =
                    run.getStartNanos() <= rewind.limitNanos() && run.getTimeNanos() > rewind.limitNanos();
            return run.toBuilder()
                    .setTimeNanos(rewind.time(run.getTimeNanos()))
                    .setStartNanos(spansTheJump ? 0 : rewind.relative(run.getStartNanos(), run.getTimeNanos()))
                    .build();
        }
        Message.Builder next = record.toBuilder();
        record.getAllFields().forEach((field, content) -> next.setField(field, mapped(field, content)));
        return next.build();
    }

    private Object mapped(FieldDescriptor field, Object content) {
        if (content instanceof List<?> list) {
            return list.stream().map(each -> mapped(field, each)).toList();
        }
        if (content instanceof Long nanos && field.getName().endsWith("_nanos")) {
            return EXPIRY_READINGS.contains(field.getName()) ? rewind.expiryReading(nanos) : rewind.time(nanos);
        }
        // Messages from other .proto files are settings, whose nanosecond fields are durations.
        return content instanceof Message inner
                        && field.getMessageType().getFile().equals(field.getFile())
                ? mapped(inner)
                : content;
    }

    private JobRecord history(JobRecord job) {
        JobRecord.Builder next = job.toBuilder()
                .setFirstPush(rewind.seconds(job.getFirstPush()))
                .setLastPush(rewind.seconds(job.getLastPush()))
                .clearPauses();
        job.getPausesList().stream()
                .map(pause -> pause.toBuilder().setEnd(rewind.seconds(pause.getEnd())))
                .filter(pause -> pause.getStart() < pause.getEnd())
                .forEach(next::addPauses);
        return next.build();
    }
}
