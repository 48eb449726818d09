package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.JobRecord;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.proto.store.RulesRecord;
import dev.quorumgate.state.apply.ViewBuilder;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds a state view from a store's records, and verifies that they are complete and unmodified. Single-use. */
public final class StoreLoader {
    private final String name;
    private final String clusterId;
    private final RecordCursor records;
    private boolean atRecord;

    private StoreLoader(String name, String clusterId, RecordCursor records) {
        this.name = name;
        this.clusterId = clusterId;
        this.records = records;
    }

    /**
     * Loads all records into a state view, and verifies the state hash.
     *
     * @param name the store's name in error messages, such as {@code the store in '…'}
     * @param clusterId the cluster to which the store must belong
     * @throws CorruptStoreException if the store is corrupt or belongs to another cluster
     * @throws NewerFormatException if the store has a newer format
     */
    public static GroupStore.Content load(String name, String clusterId, RecordCursor records) throws IOException {
        try {
            return new StoreLoader(name, clusterId, records).load();
        } catch (InvalidProtocolBufferException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException e) {
            throw new CorruptStoreException(name + " is damaged: " + e.getMessage(), e);
        }
    }

    private GroupStore.Content load() throws IOException {
        advance();
        if (!atRecord) {
            return new GroupStore.Content(StateView.EMPTY, 0);
        }
        MetaRecord meta = meta(records.key(), records.value());
        return new GroupStore.Content(
                readRest().finish(StoreRecords.position(meta), meta.getLogFormat()), meta.getAppliedTerm());
    }

    /** Recomputes the state hash of deliberately modified records, and returns their log position with the new hash. */
    public static StateView.Position rehash(String name, String clusterId, RecordCursor records) throws IOException {
        StoreLoader loader = new StoreLoader(name, clusterId, records);
        loader.advance();
        MetaRecord meta = loader.meta(records.key(), records.value());
        return loader.readRest()
                .unchecked(StoreRecords.position(meta), meta.getLogFormat())
                .position();
    }

    private ViewBuilder readRest() throws IOException {
        advance();
        ViewBuilder builder = new ViewBuilder();
        restoreNames(builder);
        while (atRecord) {
            restoreGroups(builder);
            restoreOthers(builder);
        }
        return builder;
    }

    /**
     * The job data that a store contains in addition to its live groups.
     *
     * @param rules the rules document, or an empty string if there are no rules
     * @param gone the tombstones of groups that expired or deleted themselves, but are still expected to run
     * @param settingsOfJobs the job-wide settings stored by log format 8, by job name
     */
    public record Rest(String rules, List<Group> gone, Map<String, JobRunCounters.Description> settingsOfJobs) {
        /**
         * Returns the selected group tombstones, plus an empty group for each selected job that has only its settings
         * left.
         */
        public List<Group> gone(Predicate<GroupingKey> isSelected, Set<String> storedJobs) {
            List<Group> found =
                    gone.stream().filter(group -> isSelected.test(group.key())).toList();
            Set<String> jobs = new HashSet<>(storedJobs);
            found.forEach(group -> jobs.add(group.key().job()));
            Stream<Group> others = settingsOfJobs.values().stream()
                    .map(JobRunCounters.Description::key)
                    .filter(key -> isSelected.test(key) && !jobs.contains(key.job()))
                    .map(key -> Group.empty(key, 0));
            return Stream.concat(found.stream(), others).toList();
        }
    }

    /**
     * Streams the stored groups to the consumer without building a state view, and returns the remaining job data.
     * Throws the same exceptions as {@link #load}, but cannot verify the state hash.
     */
    public static Rest readGroups(String name, String clusterId, RecordCursor records, Consumer<Group> taker)
            throws IOException {
        try {
            return new StoreLoader(name, clusterId, records).readGroups(taker);
        } catch (InvalidProtocolBufferException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException e) {
            throw new CorruptStoreException(name + " is damaged: " + e.getMessage(), e);
        }
    }

    private Rest readGroups(Consumer<Group> taker) throws IOException {
        String rules = "";
        List<Group> gone = new ArrayList<>();
        Map<String, JobRunCounters.Description> settings = new TreeMap<>();
        advance();
        if (atRecord) {
            meta(records.key(), records.value());
        }
        while (atRecord) {
            byte[] key = records.key();
            if (key[0] == StoreKeys.GROUP) {
                GroupRecord record = GroupRecord.parseFrom(records.value());
                taker.accept(StoreRecords.groupOf(
                        StoreKeys.groupOf(key),
                        record,
                        GroupFamilies.of(familiesOf(key).finish())));
            } else {
                if (key[0] == StoreKeys.RULES) {
                    rules = RulesRecord.parseFrom(records.value()).getDocument().getText();
                } else if (key[0] == StoreKeys.GONE) {
                    Optional.of(gone()).filter(Group::isCheck).ifPresent(gone::add);
                } else if (key[0] == StoreKeys.LEDGER) {
                    RunRecords.ledgerOf(records.value())
                            .description()
                            .ifPresent(known -> settings.put(StoreKeys.nameOf(key), known));
                }
                advance();
            }
        }
        return new Rest(rules, gone, settings);
    }

    private Group gone() throws IOException {
        return StoreRecords.groupOf(
                StoreKeys.groupOf(records.key()), GroupRecord.parseFrom(records.value()), GroupFamilies.none());
    }

    private FamilyRecords familiesOf(byte[] groupKey) throws IOException {
        FamilyRecords families = new FamilyRecords(groupKey);
        for (advance(); atRecord && StoreKeys.isFamilyOf(groupKey, records.key()); advance()) {
            families.read(records.key(), records.value());
        }
        return families;
    }

    private void advance() throws IOException {
        atRecord = records.next();
    }

    private MetaRecord meta(byte[] key, byte[] value) throws IOException {
        if (!StoreKeys.isMeta(key)) {
            throw new CorruptStoreException(name + " has records, but no meta record");
        }
        MetaRecord meta = StoreRecords.meta(value);
        if (meta.getFormatVersion() > GroupStore.FORMAT_VERSION) {
            throw new NewerFormatException(name + " has format " + meta.getFormatVersion()
                    + ", this program reads up to " + GroupStore.FORMAT_VERSION + "; upgrade it, the data is intact");
        }
        if (meta.getLogFormat() > LogFormat.NEWEST) {
            throw new NewerFormatException(name + " has the result of log format " + meta.getLogFormat()
                    + ", this program reads up to " + LogFormat.NEWEST + "; upgrade it, the data is intact");
        }
        if (!meta.getClusterId().equals(clusterId)) {
            throw new CorruptStoreException(
                    name + " belongs to cluster " + meta.getClusterId() + ", this node to " + clusterId);
        }
        return meta;
    }

    private void restoreNames(ViewBuilder builder) throws IOException {
        for (; atRecord && records.key()[0] == StoreKeys.NAME; advance()) {
            StoreRecords.restoreName(StoreKeys.nameOf(records.key()), records.value(), builder);
        }
    }

    private void restoreGroups(ViewBuilder builder) throws IOException {
        while (atRecord && StoreKeys.hasFamilies(records.key())) {
            byte[] groupKey = records.key();
            GroupRecord record = GroupRecord.parseFrom(records.value());
            FamilyRecords families = familiesOf(groupKey);
            GroupingKey key = StoreKeys.groupOf(groupKey);
            switch (groupKey[0]) {
                case StoreKeys.DELETED -> builder.deleted(deleted(key, record, families));
                case StoreKeys.DELETED_SERIES -> builder.deletedSeries(deleted(key, record, families));
                default -> builder.group(StoreRecords.groupOf(key, record, GroupFamilies.none()), families.finish());
            }
        }
    }

    private static DeletedGroup deleted(GroupingKey key, GroupRecord record, FamilyRecords families)
            throws IOException {
        Group group = StoreRecords.groupOf(key, record, GroupFamilies.of(families.finish()));
        return new DeletedGroup(
                group,
                record.getDeletion(),
                record.getDeletedAtNanos(),
                record.hasRemains() ? RunRecords.remainsOf(key, record.getRemains()) : DeletedGroup.Remains.NONE);
    }

    private void restoreOthers(ViewBuilder builder) throws IOException {
        for (; atRecord && !StoreKeys.hasFamilies(records.key()); advance()) {
            String id = StoreKeys.nameOf(records.key());
            switch (records.key()[0]) {
                case StoreKeys.JOB -> builder.job(id, RunRecords.jobOf(JobRecord.parseFrom(records.value())));
                case StoreKeys.REFUSED ->
                    builder.refused(RunRecords.refusedOf(StoreKeys.groupOf(records.key()), records.value()));
                case StoreKeys.RULES -> RuleRecords.restoreRules(records.value(), builder);
                case StoreKeys.IDEMPOTENCY_KEY -> builder.key(RuleRecords.keyOf(id, records.value()));
                case StoreKeys.PROPOSER -> builder.proposer(RuleRecords.proposerOf(id, records.value()));
                case StoreKeys.EXPORTER -> builder.exporter(SenderRecords.exporterOf(id, records.value()));
                case StoreKeys.FORGOTTEN -> SenderRecords.restoreForgotten(id, records.value(), builder);
                case StoreKeys.MARKS -> builder.marks(Integer.parseInt(id), records.value());
                case StoreKeys.LEDGER -> builder.ledger(id, RunRecords.ledgerOf(records.value()));
                case StoreKeys.GONE -> builder.gone(gone());
                case StoreKeys.BACKLOG -> builder.backlog(BacklogRecords.backlogOf(records.value()));
                case StoreKeys.IMPORTED ->
                    builder.imported(Long.parseLong(id), StoreRecords.importedOf(records.value()));
                default -> throw new IllegalStateException("a record has the unknown kind " + records.key()[0]);
            }
        }
    }
}
