package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.JobRecord;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.proto.store.RulesRecord;
import dev.quorumgate.state.apply.ViewBuilder;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.FailedRun;
import dev.quorumgate.state.runs.GroupFailures;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.RulesCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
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
    private final String storeName;
    private final String clusterId;
    private final RecordCursor records;
    private boolean hasRecord;

    private StoreLoader(String storeName, String clusterId, RecordCursor records) {
        this.storeName = storeName;
        this.clusterId = clusterId;
        this.records = records;
    }

    /**
     * Loads all records into a state view, and verifies the state hash.
     *
     * @param storeName the store's name in error messages, such as {@code the store in '…'}
     * @param clusterId the cluster to which the store must belong
     * @throws CorruptStoreException if the store is corrupt or belongs to another cluster
     * @throws NewerFormatException if the store has a newer format
     */
    public static GroupStore.LoadedState load(String storeName, String clusterId, RecordCursor records)
            throws IOException {
        try {
            return new StoreLoader(storeName, clusterId, records).load();
        } catch (InvalidProtocolBufferException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException e) {
            throw new CorruptStoreException(storeName + " is damaged: " + e.getMessage(), e);
        }
    }

    private GroupStore.LoadedState load() throws IOException {
        advance();
        if (!hasRecord) {
            return new GroupStore.LoadedState(StateView.EMPTY, 0);
        }
        MetaRecord meta = parseAndValidateMeta(records.key(), records.value());
        return new GroupStore.LoadedState(
                readRemainingRecords().build(StoreRecords.decodePosition(meta), meta.getLogFormat()),
                meta.getAppliedTerm());
    }

    /** Recomputes the state hash of deliberately modified records, and returns their log position with the new hash. */
    public static StateView.Position recomputeStateHash(String storeName, String clusterId, RecordCursor records)
            throws IOException {
        StoreLoader loader = new StoreLoader(storeName, clusterId, records);
        loader.advance();
        MetaRecord meta = loader.parseAndValidateMeta(records.key(), records.value());
        return loader.readRemainingRecords()
                .buildUnverified(StoreRecords.decodePosition(meta), meta.getLogFormat())
                .position();
    }

    private ViewBuilder readRemainingRecords() throws IOException {
        advance();
        ViewBuilder builder = new ViewBuilder();
        restoreMetricNames(builder);
        while (hasRecord) {
            restoreGroups(builder);
            restoreAuxiliaryRecords(builder);
        }
        return builder;
    }

    /**
     * The job data that a store contains in addition to its live groups.
     *
     * @param rules the rules document, or an empty string if there are no rules
     * @param tombstones the tombstones of groups that expired or deleted themselves, but are still expected to run
     * @param settingsByJob the job-wide settings stored by log format 8, by job name
     */
    public record JobMetadata(
            Rules rules,
            List<Group> tombstones,
            Map<String, JobRunCounters.JobWideSettings> settingsByJob,
            Map<GroupingKey, List<FailedRun>> failures) {
        /**
         * Returns the selected group tombstones, plus an empty group for each selected job that has only its settings
         * left.
         */
        public List<Group> selectTombstones(Predicate<GroupingKey> isSelected, Set<String> storedJobs) {
            List<Group> selected = tombstones.stream()
                    .filter(group -> isSelected.test(group.key()))
                    .toList();
            Set<String> jobs = new HashSet<>(storedJobs);
            selected.forEach(group -> jobs.add(group.key().job()));
            Stream<Group> placeholders = settingsByJob.values().stream()
                    .map(JobRunCounters.JobWideSettings::key)
                    .filter(key -> isSelected.test(key) && !jobs.contains(key.job()))
                    .map(key -> Group.empty(key, 0));
            return Stream.concat(selected.stream(), placeholders).toList();
        }
    }

    /**
     * Streams the stored groups and OTLP senders to the consumers without building a state view, and returns the
     * remaining job data. Throws the same exceptions as {@link #load}, but cannot verify the state hash.
     */
    public static JobMetadata readGroups(
            String storeName,
            String clusterId,
            RecordCursor records,
            Consumer<Group> consumer,
            Consumer<Sender> senders)
            throws IOException {
        try {
            return new StoreLoader(storeName, clusterId, records).readGroups(consumer, senders);
        } catch (InvalidProtocolBufferException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException e) {
            throw new CorruptStoreException(storeName + " is damaged: " + e.getMessage(), e);
        }
    }

    private JobMetadata readGroups(Consumer<Group> consumer, Consumer<Sender> senders) throws IOException {
        Rules rules = new Rules("", List.of(), List.of());
        List<Group> tombstones = new ArrayList<>();
        Map<String, JobRunCounters.JobWideSettings> settings = new TreeMap<>();
        Map<GroupingKey, List<FailedRun>> failures = new TreeMap<>();
        advance();
        if (hasRecord) {
            parseAndValidateMeta(records.key(), records.value());
        }
        while (hasRecord) {
            byte[] key = records.key();
            if (key[0] == StoreKeys.GROUP) {
                GroupRecord record = GroupRecord.parseFrom(records.value());
                consumer.accept(StoreRecords.decodeGroup(
                        StoreKeys.parseGroupingKey(key),
                        record,
                        GroupFamilies.of(readFamilies(key).buildFamilies())));
            } else {
                if (key[0] == StoreKeys.RULES) {
                    rules = RulesCodec.decode(readRules().getDocument());
                } else if (key[0] == StoreKeys.EXPORTER) {
                    senders.accept(SenderRecords.decodeSender(StoreKeys.parseName(key), records.value()));
                } else if (key[0] == StoreKeys.GROUP_TOMBSTONE) {
                    Optional.of(readGroupTombstone())
                            .filter(group -> group.isStillExpected() || group.retainsFailures())
                            .ifPresent(tombstones::add);
                } else if (key[0] == StoreKeys.FAILURES) {
                    failures.put(StoreKeys.parseGroupingKey(key), readFailures().visibleRuns());
                } else if (key[0] == StoreKeys.RUN_COUNTERS) {
                    RunRecords.decodeRunCounters(records.value())
                            .jobWideSettings()
                            .ifPresent(jobSettings -> settings.put(StoreKeys.parseName(key), jobSettings));
                }
                advance();
            }
        }
        return new JobMetadata(rules, tombstones, settings, failures);
    }

    /** Reads the rules from one record or two, and leaves the cursor at the last. */
    private RulesRecord readRules() throws IOException {
        RulesRecord first = RulesRecord.parseFrom(records.value());
        if (first.hasDocument()) {
            return first;
        }
        advance();
        if (!hasRecord || !Arrays.equals(records.key(), StoreKeys.rulesDocumentKey())) {
            throw new IllegalStateException("the rules document is missing");
        }
        return first.toBuilder().mergeFrom(records.value()).build();
    }

    private GroupFailures readFailures() throws IOException {
        return RunRecords.decodeFailures(StoreKeys.parseGroupingKey(records.key()), records.value());
    }

    private Group readGroupTombstone() throws IOException {
        return StoreRecords.decodeGroup(
                StoreKeys.parseGroupingKey(records.key()),
                GroupRecord.parseFrom(records.value()),
                GroupFamilies.empty());
    }

    private FamilyRecords readFamilies(byte[] groupKey) throws IOException {
        FamilyRecords families = new FamilyRecords(groupKey);
        for (advance(); hasRecord && StoreKeys.isFamilyOf(groupKey, records.key()); advance()) {
            families.readRecord(records.key(), records.value());
        }
        return families;
    }

    private void advance() throws IOException {
        hasRecord = records.next();
    }

    private MetaRecord parseAndValidateMeta(byte[] key, byte[] value) throws IOException {
        if (!StoreKeys.isMetaKey(key)) {
            throw new CorruptStoreException(storeName + " has records, but no meta record");
        }
        MetaRecord meta = StoreRecords.decodeMeta(value);
        if (meta.getFormatVersion() > GroupStore.FORMAT_VERSION) {
            throw new NewerFormatException(storeName + " has format " + meta.getFormatVersion()
                    + ", this program reads up to " + GroupStore.FORMAT_VERSION + "; upgrade it, the data is intact");
        }
        if (meta.getLogFormat() > LogFormat.NEWEST) {
            throw new NewerFormatException(storeName + " has the result of log format " + meta.getLogFormat()
                    + ", this program reads up to " + LogFormat.NEWEST + "; upgrade it, the data is intact");
        }
        if (!meta.getClusterId().equals(clusterId)) {
            throw new CorruptStoreException(
                    storeName + " belongs to cluster " + meta.getClusterId() + ", this node to " + clusterId);
        }
        return meta;
    }

    private void restoreMetricNames(ViewBuilder builder) throws IOException {
        for (; hasRecord && records.key()[0] == StoreKeys.NAME; advance()) {
            StoreRecords.restoreMetricName(StoreKeys.parseName(records.key()), records.value(), builder);
        }
    }

    private void restoreGroups(ViewBuilder builder) throws IOException {
        while (hasRecord && StoreKeys.hasFamilies(records.key())) {
            byte[] groupKey = records.key();
            GroupRecord record = GroupRecord.parseFrom(records.value());
            FamilyRecords families = readFamilies(groupKey);
            GroupingKey key = StoreKeys.parseGroupingKey(groupKey);
            switch (groupKey[0]) {
                case StoreKeys.DELETED -> builder.addDeletedGroup(decodeDeletedGroup(key, record, families));
                case StoreKeys.DELETED_EARLIER ->
                    builder.addEarlierDeletedGroup(decodeDeletedGroup(key, record, families));
                case StoreKeys.DELETED_SERIES -> builder.addDeletedSeries(decodeDeletedGroup(key, record, families));
                default ->
                    builder.addGroup(
                            StoreRecords.decodeGroup(key, record, GroupFamilies.empty()), families.buildFamilies());
            }
        }
    }

    private static DeletedGroup decodeDeletedGroup(GroupingKey key, GroupRecord record, FamilyRecords families)
            throws IOException {
        Group group = StoreRecords.decodeGroup(key, record, GroupFamilies.of(families.buildFamilies()));
        return new DeletedGroup(
                group,
                record.getDeletion(),
                record.getDeletedAtNanos(),
                record.hasRemains()
                        ? RunRecords.decodeUndoState(key, record.getRemains())
                        : DeletedGroup.UndoState.NONE);
    }

    private void restoreAuxiliaryRecords(ViewBuilder builder) throws IOException {
        for (; hasRecord && !StoreKeys.hasFamilies(records.key()); advance()) {
            String id = StoreKeys.parseName(records.key());
            switch (records.key()[0]) {
                case StoreKeys.JOB ->
                    builder.addPushHistory(id, RunRecords.decodePushHistory(JobRecord.parseFrom(records.value())));
                case StoreKeys.REFUSED ->
                    builder.addRefusedGroup(
                            RunRecords.decodeRefusedPush(StoreKeys.parseGroupingKey(records.key()), records.value()));
                case StoreKeys.RULES -> RuleRecords.restoreRules(readRules(), builder);
                case StoreKeys.IDEMPOTENCY_KEY ->
                    builder.addIdempotencyKey(RuleRecords.decodeIdempotencyKey(id, records.value()));
                case StoreKeys.PROPOSER -> builder.addProposer(RuleRecords.decodeProposer(id, records.value()));
                case StoreKeys.EXPORTER -> builder.addSender(SenderRecords.decodeSender(id, records.value()));
                case StoreKeys.FORGOTTEN -> SenderRecords.restoreEvictionWatermark(id, records.value(), builder);
                case StoreKeys.MARKS -> builder.addSenderTombstones(Integer.parseInt(id), records.value());
                case StoreKeys.RUN_COUNTERS ->
                    builder.addRunCounters(id, RunRecords.decodeRunCounters(records.value()));
                case StoreKeys.GROUP_TOMBSTONE -> builder.addGroupTombstone(readGroupTombstone());
                case StoreKeys.FAILURES -> builder.addFailures(readFailures());
                case StoreKeys.JOB_PAUSE, StoreKeys.CHECK_PAUSE ->
                    builder.addPause(RunRecords.decodePause(records.key(), records.value()));
                case StoreKeys.BACKLOG -> builder.setBacklog(BacklogRecords.decodeBacklog(records.value()));
                case StoreKeys.IMPORTED ->
                    builder.addImportedKey(Long.parseLong(id), StoreRecords.decodeImportedKey(records.value()));
                default -> throw new IllegalStateException("a record has the unknown kind " + records.key()[0]);
            }
        }
    }
}
