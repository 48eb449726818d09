package dev.quorumgate.storage.rocks;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.Pause;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Builds and parses the RocksDB keys of the store's records. The first byte is the record kind, and the kinds sort in
 * the order in which startup loads them. The encoding of a grouping key preserves its order, so startup is one scan.
 *
 * <p>A group's record, {@code 03 <grouping key> 00 00}, is followed by its families,
 * {@code 03 <grouping key> 00 00 <name>}. The terminator {@code 00 00} sorts before any continuation of a longer
 * grouping key. A series key consists of the family's key, {@code FF}, and the series labels.
 */
final class StoreKeys {
    /** {@code 01}: the {@code MetaRecord}. */
    static final byte META = 1;

    /** {@code 02 name}: a {@code NameRecord}. */
    static final byte NAME = 2;

    /** A {@code GroupRecord}, a {@code FamilyRecord}, or the {@code SeriesRecord} of a separately stored series. */
    static final byte GROUP = 3;

    /** Like {@link #GROUP}, for a group in the trash. */
    static final byte DELETED = 4;

    /** {@code 05 job}: a {@code JobRecord}. */
    static final byte JOB = 5;

    /**
     * {@code 06}: the {@code RulesRecord}. It includes the limit usage, so that startup need not match all groups. From
     * log format 14 on, the fields that change only with the document are in a second record, {@code 06 01}.
     */
    static final byte RULES = 6;

    /** {@code 07 id}: a {@code KeyRecord}. */
    static final byte IDEMPOTENCY_KEY = 7;

    /** {@code 08 id}: a {@code SenderRecord}, with the outcomes of a node's latest batches. */
    static final byte PROPOSER = 8;

    /** {@code 09}: the {@code BacklogRecord}. */
    static final byte BACKLOG = 9;

    /** {@code 0A hash}: an {@code ImportedRecord}. */
    static final byte IMPORTED = 10;

    /** {@code 0B deletion key}: like {@link #DELETED}, for the series that one deletion removed from a group. */
    static final byte DELETED_SERIES = 11;

    /** {@code 0C key}: the last rejected push to a nonexistent group. */
    static final byte REFUSED = 12;

    /** {@code 0D id}: the {@code ExporterRecord} of an OTLP sender. */
    static final byte EXPORTER = 13;

    /** {@code 0E partition}: a {@code ForgottenRecord}, with the watermarks of evicted senders. */
    static final byte FORGOTTEN = 14;

    /** {@code 0F page}: sender tombstones of 16 bytes each. */
    static final byte MARKS = 15;

    /** {@code 10 job}: a {@code LedgerRecord}. */
    static final byte RUN_COUNTERS = 16;

    /** {@code 11 key}: a {@code GroupRecord} without families, with the runs of an expired or deleted group. */
    static final byte GROUP_TOMBSTONE = 17;

    /** {@code 12 deletion key}: like {@link #DELETED}, for deleted totals whose group was deleted again. */
    static final byte DELETED_EARLIER = 18;

    /** {@code 13 key}: a {@code FailuresRecord}. */
    static final byte FAILURES = 19;

    /** {@code 14 key}: the {@code PauseRecord} of a whole job. */
    static final byte JOB_PAUSE = 20;

    /** {@code 15 key}: the {@code PauseRecord} of a check. */
    static final byte CHECK_PAUSE = 21;

    /** Separates the family name from the labels in a series key. This byte never occurs in UTF-8. */
    private static final byte LABELS = (byte) 0xFF;

    private StoreKeys() {}

    static byte[] metaKey() {
        return new byte[] {META};
    }

    static boolean isMetaKey(byte[] key) {
        return key.length == 1 && key[0] == META;
    }

    /** Returns the inclusive start of the key range that contains all metric name and group records. */
    static byte[] metricsRangeStart() {
        return new byte[] {NAME};
    }

    /** Returns the exclusive end of the key range that contains all metric name and group records. */
    static byte[] metricsRangeEnd() {
        return new byte[] {GROUP + 1};
    }

    static byte[] metricNameKey(String name) {
        return buildNameKey(NAME, name);
    }

    static byte[] jobKey(String job) {
        return buildNameKey(JOB, job);
    }

    static byte[] rulesKey() {
        return new byte[] {RULES};
    }

    static byte[] rulesDocumentKey() {
        return new byte[] {RULES, 1};
    }

    static byte[] backlogKey() {
        return new byte[] {BACKLOG};
    }

    static byte[] idempotencyKey(UUID id) {
        return buildNameKey(IDEMPOTENCY_KEY, id.toString());
    }

    static byte[] proposerKey(String id) {
        return buildNameKey(PROPOSER, id);
    }

    static byte[] importedGroupKey(long keyHash) {
        return buildNameKey(IMPORTED, Long.toString(keyHash));
    }

    static byte[] senderKey(long id) {
        return buildNameKey(EXPORTER, Long.toString(id));
    }

    static byte[] evictionWatermarkKey(int partition) {
        return buildNameKey(FORGOTTEN, Integer.toString(partition));
    }

    static byte[] senderTombstonesKey(int page) {
        return buildNameKey(MARKS, Integer.toString(page));
    }

    static byte[] runCountersKey(String job) {
        return buildNameKey(RUN_COUNTERS, job);
    }

    static byte[] groupTombstoneKey(GroupingKey group) {
        return buildGroupKey(GROUP_TOMBSTONE, group);
    }

    static byte[] failuresKey(GroupingKey group) {
        return buildGroupKey(FAILURES, group);
    }

    static byte[] pauseKey(Pause.Target target) {
        return buildGroupKey(target.isWholeJob() ? JOB_PAUSE : CHECK_PAUSE, target.key());
    }

    private static byte[] buildNameKey(byte kind, String name) {
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[1 + nameBytes.length];
        key[0] = kind;
        System.arraycopy(nameBytes, 0, key, 1, nameBytes.length);
        return key;
    }

    static byte[] groupKey(GroupingKey group) {
        return buildGroupKey(GROUP, group);
    }

    static byte[] deletedGroupKey(GroupingKey group) {
        return buildGroupKey(DELETED, group);
    }

    static byte[] refusedPushKey(GroupingKey group) {
        return buildGroupKey(REFUSED, group);
    }

    static byte[] deletedSeriesKey(long deletion, GroupingKey group) {
        return buildDeletionKey(DELETED_SERIES, deletion, group);
    }

    static byte[] earlierDeletedGroupKey(long deletion, GroupingKey group) {
        return buildDeletionKey(DELETED_EARLIER, deletion, group);
    }

    private static byte[] buildDeletionKey(byte kind, long deletion, GroupingKey group) {
        byte[] encoded = group.encoded();
        return ByteBuffer.allocate(1 + Long.BYTES + encoded.length + 2)
                .put(kind)
                .putLong(deletion)
                .put(encoded)
                .array();
    }

    private static byte[] buildGroupKey(byte kind, GroupingKey group) {
        byte[] encoded = group.encoded();
        byte[] key = new byte[1 + encoded.length + 2];
        key[0] = kind;
        System.arraycopy(encoded, 0, key, 1, encoded.length);
        return key;
    }

    /**
     * Returns the key of a metric family's record.
     *
     * @param prefix the record key of the live or deleted group that contains the family
     */
    static byte[] familyKey(byte[] prefix, String name) {
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(prefix, prefix.length + nameBytes.length);
        System.arraycopy(nameBytes, 0, key, prefix.length, nameBytes.length);
        return key;
    }

    static byte[] seriesKey(byte[] familyKey, byte[] labels) {
        return ByteBuffer.allocate(familyKey.length + 1 + labels.length)
                .put(familyKey)
                .put(LABELS)
                .put(labels)
                .array();
    }

    /** Returns the encoded labels in a series key, or null if {@code key} is a family key. */
    static byte @Nullable [] parseLabels(byte[] groupKey, byte[] key) {
        int end = findFamilyNameEnd(groupKey, key);
        return end == key.length ? null : Arrays.copyOfRange(key, end + 1, key.length);
    }

    private static int findFamilyNameEnd(byte[] groupKey, byte[] key) {
        int end = groupKey.length;
        while (end < key.length && key[end] != LABELS) {
            end++;
        }
        return end;
    }

    static String parseName(byte[] key) {
        return new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
    }

    /**
     * Returns whether the key belongs to a record kind that stores metric families: groups, deleted groups or deleted
     * series.
     */
    static boolean hasFamilies(byte[] key) {
        return key[0] == GROUP || key[0] == DELETED || key[0] == DELETED_SERIES || key[0] == DELETED_EARLIER;
    }

    static GroupingKey parseGroupingKey(byte[] groupKey) {
        int start = groupKey[0] == DELETED_SERIES || groupKey[0] == DELETED_EARLIER ? 1 + Long.BYTES : 1;
        return GroupingKey.decode(Arrays.copyOfRange(groupKey, start, groupKey.length - 2));
    }

    /** Returns whether {@code key} identifies a family or series in the group whose record key is {@code groupKey}. */
    static boolean isFamilyOf(byte[] groupKey, byte[] key) {
        return key.length > groupKey.length && Arrays.equals(key, 0, groupKey.length, groupKey, 0, groupKey.length);
    }

    static String parseFamilyName(byte[] groupKey, byte[] key) {
        return new String(
                key, groupKey.length, findFamilyNameEnd(groupKey, key) - groupKey.length, StandardCharsets.UTF_8);
    }
}
