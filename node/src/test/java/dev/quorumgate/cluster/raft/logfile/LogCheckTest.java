package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.raft.ratis.LogSegmentFile;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that startup detects any log corruption, but tolerates an incomplete last write. The tests write segments with
 * Ratis, and then flip bits, zero sectors or delete files.
 */
class LogCheckTest {
    private static final String CLUSTER = new UUID(1, 2).toString();
    private static final NodeId SELF = NodeId.of("n1");
    private static final int SEGMENT_BYTES = 1 << 13;
    private static final int SECTOR = 512;
    private static final int STEP = 61;

    @TempDir
    Path storage;

    private Path logDirectory;
    private Path openSegment;

    /** The start offset of each entry in the open segment, followed by the end offset of the last entry. */
    private final List<Integer> entryOffsets = new ArrayList<>();

    @BeforeEach
    void writeLog() throws IOException {
        logDirectory =
                Files.createDirectories(storage.resolve("raft").resolve(CLUSTER).resolve("current"));
        writeSegment("log_0-4", 0, 5, 100);
        writeSegment("log_5-9", 5, 5, 100);
        openSegment = writeSegment("log_inprogress_10", 10, 6, 700);
        byte[] bytes = Files.readAllBytes(openSegment);
        Files.write(openSegment, Arrays.copyOf(bytes, SEGMENT_BYTES)); // closing had truncated the file
    }

    @Test
    void doesNotChangeAnIntactLog() throws Exception {
        assertAccepted(Files.readAllBytes(openSegment));
    }

    /** The log ends with entry 15 of term 3. */
    @ParameterizedTest
    @CsvSource({"2_3, true", "3_15, true", "3_16, false", "2_16, false", "4_15, false", "4_12, false"})
    void deletesLogOnlyIfSnapshotIsNewer(String snapshotPosition, boolean isKept) throws Exception {
        Files.createDirectories(logDirectory.resolveSibling("sm").resolve("snapshot." + snapshotPosition));

        runLogCheck();

        assertThat(LogSegmentFile.list(logDirectory)).hasSize(isKept ? 3 : 0);
    }

    /** Flips every bit of the entry lengths and checksums, and a sample of the payload bits. */
    @Test
    void rejectsFlippedBitsInOpenSegment() throws Exception {
        byte[] intact = Files.readAllBytes(openSegment);
        for (int bit = 0;
                bit < entryOffsets.get(entryOffsets.size() - 1) * Byte.SIZE;
                bit += isNearEntryBoundary(bit) ? 1 : STEP) {
            assertRejected(flipBit(intact, bit), "log segment '" + openSegment + "' is damaged at byte ");
        }
    }

    private boolean isNearEntryBoundary(int bit) {
        return entryOffsets.stream()
                .anyMatch(offset -> Math.abs(offset - bit / Byte.SIZE) <= LogSegmentBuffer.CHECKSUM_BYTES);
    }

    private static byte[] flipBit(byte[] intact, int bit) {
        byte[] corrupt = intact.clone();
        corrupt[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return corrupt;
    }

    @Test
    void rejectsCorruptEntryLengths() throws Exception {
        byte[] intact = Files.readAllBytes(openSegment);
        Random random = new Random(4);
        for (int entry = 0; entry < entryOffsets.size() - 1; entry++) {
            for (int i = 0; i < 50; i++) {
                byte[] corrupt = intact.clone();
                ByteBuffer.wrap(corrupt).putShort(entryOffsets.get(entry), (short) random.nextInt());
                if (!Arrays.equals(corrupt, intact)) {
                    assertRejected(
                            corrupt, "is damaged at byte " + entryOffsets.get(entry) + ": entry " + (10 + entry));
                }
            }
        }
    }

    @Test
    void rejectsFlippedBitsInClosedSegments() throws Exception {
        Path closed = logDirectory.resolve("log_5-9");
        byte[] intact = Files.readAllBytes(closed);
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit += 7) {
            Files.write(closed, flipBit(intact, bit));
            assertThatThrownBy(this::runLogCheck)
                    .hasMessageContaining("log segment '" + closed + "' is damaged at byte ");
        }
    }

    /** Covers every incomplete subset of sectors that the disk may have written before a power failure. */
    @Test
    void truncatesLastEntryWithMissingSectors() throws Exception {
        byte[] intact = Files.readAllBytes(openSegment);
        int start = entryOffsets.get(entryOffsets.size() - 2);
        int end = entryOffsets.get(entryOffsets.size() - 1);
        int first = start / SECTOR;
        int count = (end - 1) / SECTOR - first + 1;
        assertThat(count).isGreaterThan(1);
        for (int written = 0; written < (1 << count) - 1; written++) {
            byte[] torn = intact.clone();
            for (int i = 0; i < count; i++) {
                if ((written & (1 << i)) == 0) {
                    int from = Math.max(start, (first + i) * SECTOR);
                    Arrays.fill(torn, from, Math.min(end, (first + i + 1) * SECTOR), (byte) 0);
                }
            }
            Files.write(openSegment, torn);

            runLogCheck();

            byte[] remaining = Files.readAllBytes(openSegment);
            assertThat(Arrays.copyOf(remaining, start)).isEqualTo(Arrays.copyOf(intact, start));
            assertThat(Arrays.copyOfRange(remaining, start, remaining.length))
                    .isEqualTo(new byte[remaining.length - start]);
        }
    }

    @Test
    void truncatesAnIncompleteLastEntry() throws Exception {
        byte[] intact = Files.readAllBytes(openSegment);
        int start = entryOffsets.get(entryOffsets.size() - 2);
        for (int length = start + 1; length < entryOffsets.get(entryOffsets.size() - 1); length++) {
            Files.write(openSegment, Arrays.copyOf(intact, length));

            runLogCheck();

            assertThat(Files.size(openSegment)).isEqualTo(start);
        }
    }

    /** The corrupt entry may have been acknowledged, because a later entry follows it. */
    @Test
    void rejectsZeroedSectorBeforeIntactEntries() throws Exception {
        byte[] corrupt = Files.readAllBytes(openSegment);
        Arrays.fill(corrupt, 2 * SECTOR, 3 * SECTOR, (byte) 0);
        assertRejected(corrupt, "is damaged at byte ");
    }

    @Test
    void rejectsTruncatedClosedSegment() throws Exception {
        Path closed = logDirectory.resolve("log_5-9");
        byte[] intact = Files.readAllBytes(closed);
        for (int length = 0; length < intact.length; length++) {
            Files.write(closed, Arrays.copyOf(intact, length));
            assertThatThrownBy(this::runLogCheck)
                    .hasMessageContaining("log segment '" + closed + "' is damaged at byte ");
        }
        Files.write(closed, new byte[intact.length]);
        assertThatThrownBy(this::runLogCheck).hasMessageContaining("it has an invalid segment header");
    }

    /** Simulates a crash after Ratis truncated a closed segment, but before it renamed the file. */
    @Test
    void completesInterruptedSegmentTruncation() throws Exception {
        Files.delete(openSegment);
        Path closed = logDirectory.resolve("log_5-9");
        Path truncated = writeSegment("log_5-7", 5, 3, 100);
        byte[] bytes = Files.readAllBytes(truncated);
        Files.delete(truncated);
        Files.write(closed, bytes);

        runLogCheck();

        assertThat(closed).doesNotExist();
        assertThat(truncated).hasBinaryContent(bytes);
    }

    @Test
    void rejectsGapBetweenSegments() throws Exception {
        Files.delete(logDirectory.resolve("log_5-9"));
        assertThatThrownBy(this::runLogCheck)
                .hasMessageContaining("entry 5 of the log is missing: the next log segment is '" + openSegment + "'")
                .hasMessageContaining("Nothing was changed")
                .hasMessageContaining("put an intact copy of the data directory back");
    }

    @Test
    void rejectsIndexGapOrDecreasingTerm() throws Exception {
        Files.delete(openSegment);
        writeSegment("log_inprogress_10", 11, 1, 10);
        assertThatThrownBy(this::runLogCheck).hasMessageContaining("found entry 11 where entry 10 was expected");

        Files.delete(openSegment);
        writeEntries(openSegment, entry(10, 2, 10));
        assertThatThrownBy(this::runLogCheck)
                .hasMessageContaining("entry 10 has term 2, but the previous entry has term 3");
    }

    @Test
    void acceptsANewEmptySegment() throws Exception {
        byte[] header = Arrays.copyOf(Files.readAllBytes(openSegment), LogSegmentBuffer.headerBytes());
        for (int written : new int[] {0, 3, header.length}) {
            assertAccepted(Arrays.copyOf(Arrays.copyOf(header, written), SEGMENT_BYTES));
        }
        assertAccepted(new byte[0]);
    }

    /** A single-node cluster can only have applied its configuration from its own log, so that entry must exist. */
    @Test
    void rejectsLogEndingBeforeAppliedConfiguration() throws Exception {
        RaftConfigurationProto.Builder singleNode = RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeer.newBuilder()
                        .setId(SELF.toString())
                        .setAddress("127.0.0.1:1")
                        .setAdminAddress("127.0.0.1:2")
                        .build()
                        .getRaftPeerProto());
        LogEntryProto applied = LogEntryProto.newBuilder()
                .setTerm(3)
                .setIndex(10)
                .setConfigurationEntry(singleNode)
                .build();
        Files.write(logDirectory.resolve("raft-meta.conf"), applied.toByteArray());
        assertAccepted(Files.readAllBytes(openSegment));

        assertDetectsLostTail(10);
    }

    @Test
    void rejectsLogEndingBeforeRecordedAppliedIndex() throws Exception {
        try (AppliedIndexFile applied =
                new AppliedIndexFile(storage.resolve("raft").resolve(CLUSTER))) {
            applied.recordApplied(15);
            applied.recordApplied(11); // replayed after a restart
        }
        assertAccepted(Files.readAllBytes(openSegment));

        assertDetectsLostTail(15);
    }

    /** A power failure may leave the applied index file partially written. */
    @Test
    void ignoresIncompleteAppliedIndexFile() throws Exception {
        for (byte[] content : new byte[][] {new byte[0], new byte[7], new byte[16]}) {
            Files.write(logDirectory.resolveSibling("applied"), content);
            assertAccepted(Files.readAllBytes(openSegment));
        }
    }

    private void assertDetectsLostTail(long applied) throws IOException {
        String message = "the log ends with entry 9, but this node has applied entry " + applied;
        assertRejected(new byte[SEGMENT_BYTES], message);
        assertRejected(new byte[0], message);
        Files.delete(openSegment);
        assertThatThrownBy(this::runLogCheck).hasMessageContaining(message);
    }

    private void runLogCheck() throws IOException {
        LogCheck.run(storage, CLUSTER, SELF);
    }

    private void assertAccepted(byte[] bytes) throws IOException {
        Files.write(openSegment, bytes);
        runLogCheck();
        assertThat(Files.readAllBytes(openSegment)).isEqualTo(bytes);
    }

    private void assertRejected(byte[] bytes, String message) throws IOException {
        Files.write(openSegment, bytes);
        assertThatThrownBy(this::runLogCheck).hasMessageContaining(message);
        assertThat(Files.readAllBytes(openSegment)).isEqualTo(bytes);
    }

    private Path writeSegment(String name, long first, int count, int size) throws IOException {
        LogEntryProto[] entries = new LogEntryProto[count];
        entryOffsets.clear();
        entryOffsets.add(LogSegmentBuffer.headerBytes());
        for (int i = 0; i < count; i++) {
            entries[i] = entry(first + i, 3, size + i);
            int length = entries[i].getSerializedSize();
            entryOffsets.add(entryOffsets.get(i) + (length < 128 ? 1 : 2) + length + LogSegmentBuffer.CHECKSUM_BYTES);
        }
        return writeEntries(logDirectory.resolve(name), entries);
    }

    private static Path writeEntries(Path file, LogEntryProto... entries) throws IOException {
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, SEGMENT_BYTES, SEGMENT_BYTES, ByteBuffer.allocateDirect(SEGMENT_BYTES))) {
            for (LogEntryProto entry : entries) {
                out.write(entry);
            }
        }
        return file;
    }

    private static LogEntryProto entry(long index, long term, int size) {
        String text = "m{job=\"a\"} %d\n".formatted(index).repeat(size / 10 + 1).substring(0, size);
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFrom(text, StandardCharsets.UTF_8)))
                .build();
    }
}
