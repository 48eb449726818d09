package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

    private Path current;
    private Path open;

    /** The start offset of each entry in the open segment, followed by the end offset of the last entry. */
    private final List<Integer> borders = new ArrayList<>();

    @BeforeEach
    void writeLog() throws IOException {
        current =
                Files.createDirectories(storage.resolve("raft").resolve(CLUSTER).resolve("current"));
        write("log_0-4", 0, 5, 100);
        write("log_5-9", 5, 5, 100);
        open = write("log_inprogress_10", 10, 6, 700);
        byte[] bytes = Files.readAllBytes(open);
        Files.write(open, Arrays.copyOf(bytes, SEGMENT_BYTES)); // closing had truncated the file
    }

    @Test
    void doesNotChangeAnIntactLog() throws Exception {
        assertAccepted(Files.readAllBytes(open));
    }

    /** Flips every bit of the entry lengths and checksums, and a sample of the payload bits. */
    @Test
    void refusesFlippedBitsInTheOpenSegment() throws Exception {
        byte[] intact = Files.readAllBytes(open);
        for (int bit = 0; bit < borders.get(borders.size() - 1) * Byte.SIZE; bit += isAtBorder(bit) ? 1 : STEP) {
            assertRefused(flipped(intact, bit), "log segment '" + open + "' is damaged at byte ");
        }
    }

    private boolean isAtBorder(int bit) {
        return borders.stream().anyMatch(border -> Math.abs(border - bit / Byte.SIZE) <= SegmentBytes.CHECKSUM_BYTES);
    }

    private static byte[] flipped(byte[] intact, int bit) {
        byte[] damaged = intact.clone();
        damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return damaged;
    }

    @Test
    void refusesImpossibleLengths() throws Exception {
        byte[] intact = Files.readAllBytes(open);
        Random random = new Random(4);
        for (int entry = 0; entry < borders.size() - 1; entry++) {
            for (int i = 0; i < 50; i++) {
                byte[] damaged = intact.clone();
                ByteBuffer.wrap(damaged).putShort(borders.get(entry), (short) random.nextInt());
                if (!Arrays.equals(damaged, intact)) {
                    assertRefused(damaged, "is damaged at byte " + borders.get(entry) + ": entry " + (10 + entry));
                }
            }
        }
    }

    @Test
    void refusesFlippedBitsInClosedSegments() throws Exception {
        Path closed = current.resolve("log_5-9");
        byte[] intact = Files.readAllBytes(closed);
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit += 7) {
            Files.write(closed, flipped(intact, bit));
            assertThatThrownBy(this::check).hasMessageContaining("log segment '" + closed + "' is damaged at byte ");
        }
    }

    /** Covers every incomplete subset of sectors that the disk may have written before a power failure. */
    @Test
    void truncatesALastEntryWithMissingSectors() throws Exception {
        byte[] intact = Files.readAllBytes(open);
        int begin = borders.get(borders.size() - 2);
        int end = borders.get(borders.size() - 1);
        int first = begin / SECTOR;
        int count = (end - 1) / SECTOR - first + 1;
        assertThat(count).isGreaterThan(1);
        for (int written = 0; written < (1 << count) - 1; written++) {
            byte[] torn = intact.clone();
            for (int i = 0; i < count; i++) {
                if ((written & (1 << i)) == 0) {
                    int from = Math.max(begin, (first + i) * SECTOR);
                    Arrays.fill(torn, from, Math.min(end, (first + i + 1) * SECTOR), (byte) 0);
                }
            }
            Files.write(open, torn);

            check();

            byte[] left = Files.readAllBytes(open);
            assertThat(Arrays.copyOf(left, begin)).isEqualTo(Arrays.copyOf(intact, begin));
            assertThat(Arrays.copyOfRange(left, begin, left.length)).isEqualTo(new byte[left.length - begin]);
        }
    }

    @Test
    void truncatesAnIncompleteLastEntry() throws Exception {
        byte[] intact = Files.readAllBytes(open);
        int begin = borders.get(borders.size() - 2);
        for (int length = begin + 1; length < borders.get(borders.size() - 1); length++) {
            Files.write(open, Arrays.copyOf(intact, length));

            check();

            assertThat(Files.size(open)).isEqualTo(begin);
        }
    }

    /** The corrupt entry may have been acknowledged, because a later entry follows it. */
    @Test
    void refusesAZeroedSectorBeforeIntactEntries() throws Exception {
        byte[] damaged = Files.readAllBytes(open);
        Arrays.fill(damaged, 2 * SECTOR, 3 * SECTOR, (byte) 0);
        assertRefused(damaged, "is damaged at byte ");
    }

    @Test
    void refusesAClosedSegmentThatEndsBeforeItsLastEntry() throws Exception {
        Path closed = current.resolve("log_5-9");
        byte[] intact = Files.readAllBytes(closed);
        for (int length = 0; length < intact.length; length++) {
            Files.write(closed, Arrays.copyOf(intact, length));
            assertThatThrownBy(this::check).hasMessageContaining("log segment '" + closed + "' is damaged at byte ");
        }
        Files.write(closed, new byte[intact.length]);
        assertThatThrownBy(this::check).hasMessageContaining("it has an invalid segment header");
    }

    /** Simulates a crash after Ratis truncated a closed segment, but before it renamed the file. */
    @Test
    void finishesATruncationThatRatisHadBegun() throws Exception {
        Files.delete(open);
        Path closed = current.resolve("log_5-9");
        Path rest = write("log_5-7", 5, 3, 100);
        byte[] bytes = Files.readAllBytes(rest);
        Files.delete(rest);
        Files.write(closed, bytes);

        check();

        assertThat(closed).doesNotExist();
        assertThat(rest).hasBinaryContent(bytes);
    }

    @Test
    void refusesAGapBetweenSegments() throws Exception {
        Files.delete(current.resolve("log_5-9"));
        assertThatThrownBy(this::check)
                .hasMessageContaining("entry 5 of the log is missing: the next log segment is '" + open + "'")
                .hasMessageContaining("Nothing was changed")
                .hasMessageContaining("put an intact copy of the data directory back");
    }

    @Test
    void refusesGapsBetweenEntries() throws Exception {
        Files.delete(open);
        write("log_inprogress_10", 11, 1, 10);
        assertThatThrownBy(this::check).hasMessageContaining("found entry 11 where entry 10 was expected");

        Files.delete(open);
        append(open, entry(10, 2, 10));
        assertThatThrownBy(this::check).hasMessageContaining("entry 10 has term 2, but the previous entry has term 3");
    }

    @Test
    void acceptsANewEmptySegment() throws Exception {
        byte[] header = Arrays.copyOf(Files.readAllBytes(open), SegmentBytes.headerBytes());
        for (int written : new int[] {0, 3, header.length}) {
            assertAccepted(Arrays.copyOf(Arrays.copyOf(header, written), SEGMENT_BYTES));
        }
        assertAccepted(new byte[0]);
    }

    /** A single-node cluster can only have applied its configuration from its own log, so that entry must exist. */
    @Test
    void refusesALogThatEndsBeforeTheLastAppliedEntry() throws Exception {
        RaftConfigurationProto.Builder alone = RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeer.newBuilder()
                        .setId(SELF.toString())
                        .setAddress("127.0.0.1:1")
                        .setAdminAddress("127.0.0.1:2")
                        .build()
                        .getRaftPeerProto());
        LogEntryProto applied = LogEntryProto.newBuilder()
                .setTerm(3)
                .setIndex(10)
                .setConfigurationEntry(alone)
                .build();
        Files.write(current.resolve("raft-meta.conf"), applied.toByteArray());
        assertAccepted(Files.readAllBytes(open));

        assertNoticesThatTheEndIsLost(10);
    }

    @Test
    void refusesALogThatEndsBeforeTheNotedEntry() throws Exception {
        try (AppliedIndexFile applied =
                new AppliedIndexFile(storage.resolve("raft").resolve(CLUSTER))) {
            applied.entryApplied(15);
            applied.entryApplied(11); // replayed after a restart
        }
        assertAccepted(Files.readAllBytes(open));

        assertNoticesThatTheEndIsLost(15);
    }

    /** A power failure may leave the applied index file partially written. */
    @Test
    void ignoresAnIncompleteNote() throws Exception {
        for (byte[] note : new byte[][] {new byte[0], new byte[7], new byte[16]}) {
            Files.write(current.resolveSibling("applied"), note);
            assertAccepted(Files.readAllBytes(open));
        }
    }

    private void assertNoticesThatTheEndIsLost(long applied) throws IOException {
        String words = "the log ends with entry 9, but this node has applied entry " + applied;
        assertRefused(new byte[SEGMENT_BYTES], words);
        assertRefused(new byte[0], words);
        Files.delete(open);
        assertThatThrownBy(this::check).hasMessageContaining(words);
    }

    private void check() throws IOException {
        LogCheck.run(storage, CLUSTER, SELF);
    }

    private void assertAccepted(byte[] bytes) throws IOException {
        Files.write(open, bytes);
        check();
        assertThat(Files.readAllBytes(open)).isEqualTo(bytes);
    }

    private void assertRefused(byte[] bytes, String words) throws IOException {
        Files.write(open, bytes);
        assertThatThrownBy(this::check).hasMessageContaining(words);
        assertThat(Files.readAllBytes(open)).isEqualTo(bytes);
    }

    private Path write(String name, long first, int count, int size) throws IOException {
        LogEntryProto[] entries = new LogEntryProto[count];
        borders.clear();
        borders.add(SegmentBytes.headerBytes());
        for (int i = 0; i < count; i++) {
            entries[i] = entry(first + i, 3, size + i);
            int length = entries[i].getSerializedSize();
            borders.add(borders.get(i) + (length < 128 ? 1 : 2) + length + SegmentBytes.CHECKSUM_BYTES);
        }
        return append(current.resolve(name), entries);
    }

    private static Path append(Path file, LogEntryProto... entries) throws IOException {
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
