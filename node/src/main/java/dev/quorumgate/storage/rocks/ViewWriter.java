package dev.quorumgate.storage.rocks;

import dev.quorumgate.metrics.model.GroupingKey;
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
final class ViewWriter {
    private static final int BATCH_BYTES = 1 << 20;

    private final RocksDB database;
    private final WriteOptions options;
    private final WriteBatch batch;

    /**
     * Creates a writer for the given database.
     *
     * @param batch a reusable batch, which this writer clears and the caller closes
     */
    ViewWriter(RocksDB database, WriteOptions options, WriteBatch batch) {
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
                batch.deleteRange(StoreKeys.recordsStart(), StoreKeys.recordsEnd());
                base = StateView.EMPTY;
            }
            writeChanges(base, after);
            writeHistory(before.history(), after.history());
            writeLedgers(before.history(), after.history());
            writeSenders(before.history().senders(), after.history().senders());
            if (!after.rules().equals(before.rules())) {
                put(StoreKeys.rules(), RuleRecords.rules(after.rules()));
            }
            if (!after.backlog().equals(before.backlog())) {
                put(StoreKeys.backlog(), BacklogRecords.backlog(after.backlog()));
            }
            database.write(options, batch);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private void writeChanges(StateView before, StateView after) {
        after.byName().visitDifferences(before.byName(), (name, old, now) -> {
            if (old == null || now == null || now.differsInRecord(old)) {
                put(StoreKeys.name(name), now == null ? null : StoreRecords.name(now));
            }
        });
        after.byKey().visitDifferences(before.byKey(), (group, old, now) -> {
            byte[] key = StoreKeys.group(group);
            put(key, now == null ? null : StoreRecords.group(now));
            writeFamilies(key, old, now);
        });
    }

    private void writeHistory(History before, History after) {
        after.jobs()
                .visitDifferences(
                        before.jobs(),
                        (job, old, now) -> put(
                                StoreKeys.job(job),
                                now == null ? null : RunRecords.job(now).toByteArray()));
        after.refused()
                .byKey()
                .visitDifferences(
                        before.refused().byKey(),
                        (group, old, now) ->
                                put(StoreKeys.refused(group), now == null ? null : RunRecords.refused(now)));
        after.keys()
                .byId()
                .visitDifferences(
                        before.keys().byId(),
                        (id, old, now) -> put(StoreKeys.idempotencyKey(id), now == null ? null : RuleRecords.key(now)));
        after.batches()
                .proposers()
                .visitDifferences(
                        before.batches().proposers(),
                        (id, old, now) -> put(StoreKeys.proposer(id), now == null ? null : RuleRecords.proposer(now)));
        after.imports()
                .byKeyHash()
                .visitDifferences(
                        before.imports().byKeyHash(),
                        (hash, old, now) ->
                                put(StoreKeys.imported(hash), now == null ? null : StoreRecords.imported(now)));
        after.trash()
                .byKey()
                .visitDifferences(
                        before.trash().byKey(), (group, old, now) -> writeDeleted(StoreKeys.deleted(group), old, now));
        after.trash().series().visitDifferences(before.trash().series(), (id, old, now) -> {
            GroupingKey group = Objects.requireNonNull(now == null ? old : now).key();
            writeDeleted(StoreKeys.deletedSeries(id, group), old, now);
        });
    }

    private void writeLedgers(History before, History after) {
        after.ledgers()
                .byJob()
                .visitDifferences(
                        before.ledgers().byJob(),
                        (job, old, now) -> put(StoreKeys.ledger(job), now == null ? null : RunRecords.ledger(now)));
        after.gone()
                .byKey()
                .visitDifferences(
                        before.gone().byKey(),
                        (group, old, now) -> put(StoreKeys.gone(group), now == null ? null : StoreRecords.group(now)));
    }

    private void writeSenders(Senders before, Senders after) {
        after.marks()
                .pages()
                .visitDifferences(before.marks().pages(), (page, old, now) -> put(StoreKeys.marks(page), now));
        after.byId()
                .visitDifferences(
                        before.byId(),
                        (id, old, now) ->
                                put(StoreKeys.exporter(id), now == null ? null : SenderRecords.exporter(now)));
        after.shares()
                .visitDifferences(
                        before.shares(),
                        (share, old, now) ->
                                put(StoreKeys.forgotten(share), now == null ? null : SenderRecords.forgotten(now)));
    }

    private void writeDeleted(byte[] key, @Nullable DeletedGroup old, @Nullable DeletedGroup now) {
        put(key, now == null ? null : StoreRecords.deleted(now));
        writeFamilies(key, old == null ? null : old.group(), now == null ? null : now.group());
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
                        (name, old, now) -> FamilyRecords.write(StoreKeys.family(groupKey, name), old, now, this::put));
    }

    private static GroupFamilies familiesOf(@Nullable Group group) {
        return group == null ? GroupFamilies.none() : group.families();
    }

    private void put(byte[] key, byte @Nullable [] value) {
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
            throw new UncheckedIOException(failure(e));
        }
    }

    private IOException failure(RocksDBException cause) {
        return new IOException(
                "cannot write to the store in '" + database.getName() + "': " + cause.getMessage(), cause);
    }
}
