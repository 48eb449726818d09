package dev.quorumgate.storage.rocks;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.RulesRecord;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes the records that differ between two state views to RocksDB. The writer compares the views' trees, so a record
 * that changed many times in between is written only once. Single-use.
 */
final class StateViewWriter {
    private static final int BATCH_BYTES = 1 << 20;

    private final RocksDB database;
    private final WriteOptions options;
    private final WriteBatch batch;

    /**
     * Creates a writer for the given database.
     *
     * @param batch a reusable batch, which this writer clears and the caller closes
     */
    StateViewWriter(RocksDB database, WriteOptions options, WriteBatch batch) {
        this.database = database;
        this.options = options;
        this.batch = batch;
    }

    /**
     * Updates the database from the state {@code before} to the state {@code after}. Not atomic: a failure may leave
     * some records updated.
     */
    void write(StateView before, StateView after) throws IOException {
        try {
            batch.clear();
            StateView base = before;
            if (after.byKey().size() < before.byKey().size() / 2) {
                // Write one range deletion instead of one deletion per removed record.
                batch.deleteRange(StoreKeys.metricsRangeStart(), StoreKeys.metricsRangeEnd());
                base = StateView.EMPTY;
            }
            writeNamesAndGroups(base, after);
            writeHistory(before.history(), after.history());
            writeCountersAndTombstones(before.history(), after.history());
            writeFailuresAndPauses(before.history(), after.history());
            writeSenders(before.history().senders(), after.history().senders());
            writeRules(before, after);
            if (!after.backlog().equals(before.backlog())) {
                putOrDelete(StoreKeys.backlogKey(), BacklogRecords.encodeBacklog(after.backlog()));
            }
            database.write(options, batch);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RocksDBException e) {
            throw toIoException(e);
        }
    }

    private void writeRules(StateView before, StateView after) {
        if (after.rules().equals(before.rules())) {
            return;
        }
        RulesRecord.Builder record = RuleRecords.encodeClockAndUsage(after.rules()).toBuilder();
        if (after.logFormat() < LogFormat.FAIR_SHARES) {
            record.mergeFrom(RuleRecords.encodeDocument(after.rules()));
        } else if (after.rules().version() != before.rules().version()
                || !database.keyExists(StoreKeys.rulesDocumentKey())) {
            putOrDelete(
                    StoreKeys.rulesDocumentKey(),
                    RuleRecords.encodeDocument(after.rules()).toByteArray());
        }
        putOrDelete(StoreKeys.rulesKey(), record.build().toByteArray());
    }

    private void writeNamesAndGroups(StateView before, StateView after) {
        after.byName().visitDifferences(before.byName(), (name, old, current) -> {
            if (old == null || current == null || current.differsInStoredFields(old)) {
                putOrDelete(
                        StoreKeys.metricNameKey(name), current == null ? null : StoreRecords.encodeMetricName(current));
            }
        });
        after.byKey().visitDifferences(before.byKey(), (group, old, current) -> {
            byte[] key = StoreKeys.groupKey(group);
            putOrDelete(key, current == null ? null : StoreRecords.encodeGroup(current));
            writeFamilies(key, old, current);
        });
    }

    private void writeHistory(History before, History after) {
        after.jobs()
                .visitDifferences(
                        before.jobs(),
                        (job, old, current) -> putOrDelete(
                                StoreKeys.jobKey(job),
                                current == null
                                        ? null
                                        : RunRecords.encodePushHistory(current).toByteArray()));
        after.refusedGroups()
                .byKey()
                .visitDifferences(
                        before.refusedGroups().byKey(),
                        (group, old, current) -> putOrDelete(
                                StoreKeys.refusedPushKey(group),
                                current == null ? null : RunRecords.encodeRefusedPush(current)));
        after.idempotencyKeys()
                .byId()
                .visitDifferences(
                        before.idempotencyKeys().byId(),
                        (id, old, current) -> putOrDelete(
                                StoreKeys.idempotencyKey(id),
                                current == null ? null : RuleRecords.encodeIdempotencyKey(current)));
        after.batches()
                .proposers()
                .visitDifferences(
                        before.batches().proposers(),
                        (id, old, current) -> putOrDelete(
                                StoreKeys.proposerKey(id),
                                current == null ? null : RuleRecords.encodeProposer(current)));
        after.imports()
                .byKeyHash()
                .visitDifferences(
                        before.imports().byKeyHash(),
                        (hash, old, current) -> putOrDelete(
                                StoreKeys.importedGroupKey(hash),
                                current == null ? null : StoreRecords.encodeImportedKey(current)));
        after.trash()
                .byKey()
                .visitDifferences(
                        before.trash().byKey(),
                        (group, old, current) -> writeDeletedGroup(StoreKeys.deletedGroupKey(group), old, current));
        after.trash()
                .earlier()
                .visitDifferences(
                        before.trash().earlier(),
                        (id, old, current) -> writeDeletedGroup(
                                StoreKeys.earlierDeletedGroupKey(id.deletion(), id.key()), old, current));
        after.trash().series().visitDifferences(before.trash().series(), (id, old, current) -> {
            GroupingKey group =
                    Objects.requireNonNull(current == null ? old : current).key();
            writeDeletedGroup(StoreKeys.deletedSeriesKey(id, group), old, current);
        });
    }

    private void writeCountersAndTombstones(History before, History after) {
        after.runCounters()
                .byJob()
                .visitDifferences(
                        before.runCounters().byJob(),
                        (job, old, current) -> putOrDelete(
                                StoreKeys.runCountersKey(job),
                                current == null ? null : RunRecords.encodeRunCounters(current)));
        after.tombstones()
                .byKey()
                .visitDifferences(
                        before.tombstones().byKey(),
                        (group, old, current) -> putOrDelete(
                                StoreKeys.groupTombstoneKey(group),
                                current == null ? null : StoreRecords.encodeGroup(current)));
    }

    private void writeFailuresAndPauses(History before, History after) {
        after.failures()
                .byKey()
                .visitDifferences(
                        before.failures().byKey(),
                        (group, old, current) -> putOrDelete(
                                StoreKeys.failuresKey(group),
                                current == null ? null : RunRecords.encodeFailures(current)));
        after.pauses()
                .byTarget()
                .visitDifferences(
                        before.pauses().byTarget(),
                        (target, old, current) -> putOrDelete(
                                StoreKeys.pauseKey(target), current == null ? null : RunRecords.encodePause(current)));
    }

    private void writeSenders(Senders before, Senders after) {
        after.tombstones()
                .pages()
                .visitDifferences(
                        before.tombstones().pages(),
                        (page, old, current) -> putOrDelete(StoreKeys.senderTombstonesKey(page), current));
        after.byId()
                .visitDifferences(
                        before.byId(),
                        (id, old, current) -> putOrDelete(
                                StoreKeys.senderKey(id), current == null ? null : SenderRecords.encodeSender(current)));
        after.partitions()
                .visitDifferences(
                        before.partitions(),
                        (partition, old, current) -> putOrDelete(
                                StoreKeys.evictionWatermarkKey(partition),
                                current == null ? null : SenderRecords.encodeEvictionWatermark(current)));
    }

    private void writeDeletedGroup(byte[] key, @Nullable DeletedGroup old, @Nullable DeletedGroup current) {
        putOrDelete(key, current == null ? null : StoreRecords.encodeDeletedGroup(current));
        writeFamilies(key, old == null ? null : old.group(), current == null ? null : current.group());
    }

    /**
     * Writes the metric families that differ between two versions of a group.
     *
     * @param groupKey the record key of the live or deleted group
     */
    private void writeFamilies(byte[] groupKey, @Nullable Group before, @Nullable Group after) {
        familiesOf(after)
                .visitDifferences(
                        familiesOf(before),
                        (name, old, current) -> FamilyRecords.writeChanges(
                                StoreKeys.familyKey(groupKey, name), old, current, this::putOrDelete));
    }

    private static GroupFamilies familiesOf(@Nullable Group group) {
        return group == null ? GroupFamilies.empty() : group.families();
    }

    private void putOrDelete(byte[] key, byte @Nullable [] value) {
        try {
            if (value == null) {
                batch.delete(key);
            } else {
                batch.put(key, value);
            }
            if (batch.getDataSize() >= BATCH_BYTES) {
                database.write(options, batch);
                batch.clear();
            }
        } catch (RocksDBException e) {
            throw new UncheckedIOException(toIoException(e));
        }
    }

    private IOException toIoException(RocksDBException cause) {
        return new IOException(
                "cannot write to the store in '" + database.getName() + "': " + cause.getMessage(), cause);
    }
}
