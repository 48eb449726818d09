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
import dev.quorumgate.proto.store.FailuresRecord;
import dev.quorumgate.proto.store.FamilyRecord;
import dev.quorumgate.proto.store.ForgottenRecord;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.ImportedRecord;
import dev.quorumgate.proto.store.JobRecord;
import dev.quorumgate.proto.store.KeyRecord;
import dev.quorumgate.proto.store.LedgerRecord;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.proto.store.PauseRecord;
import dev.quorumgate.proto.store.RefusedRecord;
import dev.quorumgate.proto.store.RulesRecord;
import dev.quorumgate.proto.store.RunRecord;
import dev.quorumgate.proto.store.RunsRecord;
import dev.quorumgate.proto.store.SeriesRecord;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.entry.RunCounter;
import dev.quorumgate.state.exports.ProcessTimestamps;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.Run;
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
 *
 * <p>The command also recomputes the state hash. This class needs explicit code for a timestamp inside a byte string.
 * {@code BackupRewindTest} compares the result with a replay of the same log at the correct time.
 */
public final class RewoundRecords implements RecordCursor {
    private static final Set<String> EXPIRY_CLOCK_FIELDS = Set.of("renewed_nanos", "clock_start_nanos", "clock_nanos");

    private final RecordCursor records;
    private final TimeRewind rewind;
    private final long stateHash;

    /**
     * Maps the old IDs of open runs to their new IDs, which the run counters need because an ID depends on the run's
     * start time. Filled from the group records, which precede the run counter records.
     */
    private final Map<Long, Long> newRunIds = new HashMap<>();

    private byte[] groupKey = StoreKeys.metaKey();
    private byte[] value = {};

    /**
     * Creates a cursor that rewinds the timestamps in the given records.
     *
     * @param stateHash the state hash to write to the meta record; see {@link StoreLoader#recomputeStateHash}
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
                    ? rewindFamilyOrSeries(key(), records.value())
                    : rewindRecord(key(), records.value());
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

    private byte[] rewindRecord(byte[] key, byte[] oldValue) throws IOException {
        return switch (key[0]) {
            case StoreKeys.META -> rewindMeta(StoreRecords.decodeMeta(oldValue));
            case StoreKeys.GROUP,
                    StoreKeys.DELETED,
                    StoreKeys.DELETED_EARLIER,
                    StoreKeys.DELETED_SERIES,
                    StoreKeys.GROUP_TOMBSTONE -> {
                groupKey = key;
                yield rewindGroup(GroupRecord.parseFrom(oldValue).toBuilder());
            }
            case StoreKeys.JOB -> rewindAndSerialize(JobRecord.parseFrom(oldValue));
            case StoreKeys.RULES -> rewindAndSerialize(RulesRecord.parseFrom(oldValue));
            case StoreKeys.IDEMPOTENCY_KEY -> rewindAndSerialize(KeyRecord.parseFrom(oldValue));
            case StoreKeys.IMPORTED -> rewindAndSerialize(ImportedRecord.parseFrom(oldValue));
            case StoreKeys.REFUSED -> rewindAndSerialize(RefusedRecord.parseFrom(oldValue));
            case StoreKeys.FAILURES -> rewindAndSerialize(FailuresRecord.parseFrom(oldValue));
            case StoreKeys.JOB_PAUSE, StoreKeys.CHECK_PAUSE -> rewindAndSerialize(PauseRecord.parseFrom(oldValue));
            case StoreKeys.FORGOTTEN -> rewindWatermark(ForgottenRecord.parseFrom(oldValue));
            case StoreKeys.EXPORTER -> {
                Sender sender = SenderRecords.decodeSender(StoreKeys.parseName(key), oldValue);
                yield SenderRecords.encodeSender(ProcessTimestamps.mapClusterTimes(
                        sender, nanos -> rewind.rewindRelativeTo(nanos, sender.seenNanos())));
            }
            case StoreKeys.MARKS -> SenderTombstones.mapTimestamps(oldValue, rewind::rewindSeconds);
            case StoreKeys.RUN_COUNTERS -> rewindRunCounters(LedgerRecord.parseFrom(oldValue).toBuilder());
            case StoreKeys.NAME, StoreKeys.PROPOSER, StoreKeys.BACKLOG -> oldValue;
            default -> throw new IllegalStateException("a record has the unknown kind " + key[0]);
        };
    }

    private byte[] rewindMeta(MetaRecord meta) {
        return StoreRecords.encodeMeta(
                meta.getFormatVersion(),
                meta.getLogFormat(),
                meta.getClusterId(),
                meta.getAppliedTerm(),
                new StateView.Position(
                        meta.getAppliedIndex(),
                        meta.getSequence(),
                        rewind.rewindNanos(meta.getTimeNanos()),
                        stateHash));
    }

    private byte[] rewindGroup(GroupRecord.Builder group) throws IOException {
        GroupingKey key = StoreKeys.parseGroupingKey(groupKey);
        for (RunsRecord.Start start : group.getRuns().getOpenList()) {
            newRunIds.put(
                    RunCounter.computeOpenRunId(key, start.getTimeNanos(), start.getId()),
                    RunCounter.computeOpenRunId(key, rewind.rewindNanos(start.getTimeNanos()), start.getId()));
        }
        GroupRecord.Pace intervals = group.getPace();
        if (intervals.getLastNanos() > rewind.actualTimeNanos()
                && intervals.getPauseSeconds() >= rewind.clockSkewSeconds()) {
            group.getPaceBuilder().setPauseSeconds((int) (intervals.getPauseSeconds() - rewind.clockSkewSeconds()));
        }
        if (group.hasRemains()) {
            GroupRecord.Remains.Builder undoState = group.getRemainsBuilder();
            undoState.setLedger(
                    rewindMessage(LedgerRecord.parseFrom(undoState.getLedger())).toByteString());
            if (undoState.hasRefusal()) {
                undoState.setRefusal(rewindMessage(RefusedRecord.parseFrom(undoState.getRefusal()))
                        .toByteString());
            }
        }
        return rewindAndSerialize(group.build());
    }

    private byte[] rewindWatermark(ForgottenRecord watermark) {
        return watermark.toBuilder()
                .setStartNanos(rewind.rewindRoundedUpTime(watermark.getStartNanos()))
                .setSeenNanos(rewind.rewindRoundedUpTime(watermark.getSeenNanos()))
                .build()
                .toByteArray();
    }

    private byte[] rewindRunCounters(LedgerRecord.Builder counters) {
        for (int offset = 0; offset < counters.getOpenCount(); offset += 3) {
            Long newId = newRunIds.get(counters.getOpen(offset));
            // A run that started before the clock jump already has the correct deadline.
            if (newId == null || newId != counters.getOpen(offset)) {
                counters.setOpen(offset, newId == null ? counters.getOpen(offset) : newId);
                counters.setOpen(offset + 1, rewind.rewindDeadline(counters.getOpen(offset + 1)));
            }
        }
        if (counters.getLongestSeconds() > rewind.clockSkewSeconds()) {
            counters.clearLongestSeconds();
        }
        return rewindAndSerialize(counters.build());
    }

    private byte[] rewindFamilyOrSeries(byte[] key, byte[] oldValue) throws IOException {
        String name = StoreKeys.parseFamilyName(groupKey, key);
        if (StoreKeys.parseLabels(groupKey, key) != null) {
            SeriesRecord series = SeriesRecord.parseFrom(oldValue);
            return rewindAndSerialize(series.toBuilder()
                    .setValue(ByteString.copyFrom(
                            rewindSample(name, series.getValue().toByteArray())))
                    .build());
        }
        FamilyRecord family = FamilyRecord.parseFrom(oldValue);
        FamilyMetadata metadata = new FamilyMetadata(
                name, StoreRecords.decodeMetricType(family.getType(), name), Optional.empty(), Optional.empty());
        MetricFamily.Builder builder = new MetricFamily.Builder();
        MetricCursor series = MetricFamily.ofCanonical(
                        metadata, family.getMetrics().toByteArray())
                .cursor();
        while (series.nextMetric()) {
            builder.add(series, rewindSample(name, series.value()));
        }
        return rewindAndSerialize(family.toBuilder()
                .setMetrics(ByteString.copyFrom(builder.build(metadata).metrics()))
                .build());
    }

    private byte[] rewindSample(String name, byte[] oldValue) {
        Metric before = CumulativeToDelta.decodeValue(oldValue);
        Metric.Builder after = TotalTimestamps.mapTimestamps(before, rewind::rewindNanos);
        long nanos =
                Math.min(rewind.clusterTimeNanos(), (long) (before.getGauge().getValue() * 1e9));
        if (PingGauges.isPingGauge(name) && name.endsWith("_time_seconds") && rewind.rewindNanos(nanos) != nanos) {
            after.getGaugeBuilder().setValue(PushTimeGauges.toSeconds(rewind.rewindNanos(nanos)));
        }
        return after.build().equals(before) ? oldValue : after.build().toByteArray();
    }

    private byte[] rewindAndSerialize(Message record) {
        return rewindMessage(record).toByteArray();
    }

    /**
     * Returns a copy of the message with all timestamps rewound. Timestamp fields are recognized by the suffix
     * {@code _nanos}, so a new field needs no code here.
     */
    private Message rewindMessage(Message record) {
        if (record instanceof JobRecord job) {
            return rewindPushHistory(job);
        }
        if (record instanceof RunRecord run) {
            boolean spansClockJump =
                    run.getStartNanos() <= rewind.actualTimeNanos() && run.getTimeNanos() > rewind.actualTimeNanos();
            boolean hasProgressTime = run.getKind() == Run.Kind.EXPORTED.code();
            return run.toBuilder()
                    .setValue(hasProgressTime ? (double) rewind.rewindSeconds((long) run.getValue()) : run.getValue())
                    .setTimeNanos(rewind.rewindNanos(run.getTimeNanos()))
                    .setStartNanos(
                            spansClockJump ? 0 : rewind.rewindRelativeTo(run.getStartNanos(), run.getTimeNanos()))
                    .build();
        }
        Message.Builder builder = record.toBuilder();
        record.getAllFields().forEach((field, fieldValue) -> builder.setField(field, rewindField(field, fieldValue)));
        return builder.build();
    }

    private Object rewindField(FieldDescriptor field, Object fieldValue) {
        if (fieldValue instanceof List<?> list) {
            return list.stream().map(each -> rewindField(field, each)).toList();
        }
        if (fieldValue instanceof Long nanos && field.getName().endsWith("_nanos")) {
            return EXPIRY_CLOCK_FIELDS.contains(field.getName())
                    ? rewind.rewindExpiryTime(nanos)
                    : rewind.rewindNanos(nanos);
        }
        // Messages from other .proto files are settings, whose nanosecond fields are durations.
        return fieldValue instanceof Message inner
                        && field.getMessageType().getFile().equals(field.getFile())
                ? rewindMessage(inner)
                : fieldValue;
    }

    private JobRecord rewindPushHistory(JobRecord job) {
        JobRecord.Builder builder = job.toBuilder()
                .setFirstPush(rewind.rewindSeconds(job.getFirstPush()))
                .setLastPush(rewind.rewindSeconds(job.getLastPush()))
                .clearPauses();
        job.getPausesList().stream()
                .map(gap -> gap.toBuilder().setEnd(rewind.rewindSeconds(gap.getEnd())))
                .filter(gap -> gap.getStart() < gap.getEnd())
                .forEach(builder::addPauses);
        return builder.build();
    }
}
