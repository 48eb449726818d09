package dev.quorumgate.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.proto.backup.End;
import dev.quorumgate.proto.backup.Frame;
import dev.quorumgate.proto.backup.Header;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that reading a backup returns either the written records or an error with the byte offset. Corrupts and
 * truncates a small file at every byte, and also appends data and rearranges frames.
 */
class BackupFileTest {
    private static final BackupManifest MANIFEST = new BackupManifest(
            "c1",
            "n2",
            new BackupManifest.Position(3, 4711, 99, 1_000_000_007, 0x1234_5678_9abc_def0L),
            2,
            17,
            Instant.ofEpochSecond(1_700_000_000, 5),
            "0.1.0",
            1,
            List.of("n1=h1:9191:9192", "n2=h2:9191:9192"));

    @Test
    void roundTripsManifestAndRecords() throws IOException {
        byte[] file = writeBackup(record("a", 3), record("b", 0), record("c", 1000));

        try (BackupReader reader = BackupReader.open(new ByteArrayInputStream(file))) {
            assertThat(reader.manifest()).isEqualTo(MANIFEST);
            assertThat(readRecords(reader)).containsExactly("a 3", "b 0", "c 1000");
            assertThat(reader.next()).isFalse();
            assertThat(reader.sha256()).hasSize(64);
            assertThat(reader.bytesRead()).isEqualTo(file.length);
        }
    }

    @Test
    void roundTripsEmptyAndMultiFrameBackups() throws IOException {
        assertThat(read(writeBackup())).isEmpty();
        String[] records = new String[2000];
        Arrays.setAll(records, i -> record("k" + i, 1000));
        assertThat(read(writeBackup(records))).hasSize(2000).contains("k0 1000", "k1999 1000");
    }

    @Test
    void roundTripsRecordLargerThanFrame() throws IOException {
        assertThat(read(writeBackup(record("a", 3_000_000), record("b", 1)))).containsExactly("a 3000000", "b 1");
    }

    @Test
    void sha256IsDeterminedByContent() throws IOException {
        assertThat(sha256(writeBackup(record("a", 1)))).isEqualTo(sha256(writeBackup(record("a", 1))));
        assertThat(sha256(writeBackup(record("a", 1)))).isNotEqualTo(sha256(writeBackup(record("a", 2))));
    }

    @Test
    void detectsEveryFlippedBit() throws IOException {
        byte[] intact = writeBackup(record("a", 20), record("b", 5));
        for (int offset = 0; offset < intact.length; offset++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] corrupt = intact.clone();
                corrupt[offset] ^= (byte) (1 << bit);
                assertThatThrownBy(() -> read(corrupt))
                        .as("bit %d of byte %d", bit, offset)
                        .isInstanceOf(CorruptBackupException.class);
            }
        }
    }

    @Test
    void detectsTruncationAtEveryByte() throws IOException {
        byte[] intact = writeBackup(record("a", 20), record("b", 5));
        for (int length = 0; length < intact.length; length++) {
            byte[] truncated = Arrays.copyOf(intact, length);
            assertThatThrownBy(() -> read(truncated))
                    .as("the first %d bytes", length)
                    .isInstanceOf(CorruptBackupException.class)
                    .hasMessageContaining(
                            length < 8 ? "the file signature does not match" : "it ends at byte " + length);
        }
    }

    @Test
    void detectsAMissingFrame() throws IOException {
        String[] records = new String[1000];
        Arrays.setAll(records, i -> record("k" + i, 1000));
        byte[] intact = writeBackup(records);
        int first = 8 + frameLength(intact, 8);
        int second = first + frameLength(intact, first);
        ByteArrayOutputStream withoutFrame = new ByteArrayOutputStream();
        withoutFrame.write(intact, 0, first);
        withoutFrame.write(intact, second, intact.length - second);

        assertThatThrownBy(() -> read(withoutFrame.toByteArray()))
                .isInstanceOf(CorruptBackupException.class)
                .hasMessageContaining("has a count of 1000 records, but there are ");
    }

    @Test
    void reportsOffsetOfCorruptFrame() throws IOException {
        byte[] corrupt = writeBackup(record("a", 1000));
        int records = 8 + frameLength(corrupt, 8);
        corrupt[records + 500] ^= 1;

        assertThatThrownBy(() -> read(corrupt))
                .hasMessage("the backup is damaged: the frame at byte " + records
                        + " has a wrong checksum; use another copy of the file");
    }

    /** The frames are the header, a full frame of records, a partial one, and the end. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void rejectsDamagedLengthBeforeReadingTheFrame(int frame) throws IOException {
        byte[] corrupt = writeBackup(record("a", BackupFormat.FRAME_BYTES), record("b", 1));
        int offset = 8;
        for (int i = 0; i < frame; i++) {
            offset += frameLength(corrupt, offset);
        }
        corrupt[offset] ^= 0x20; // adds 512 MiB

        assertThatThrownBy(() -> read(corrupt))
                .isInstanceOf(CorruptBackupException.class)
                .hasMessageContaining("the frame at byte " + offset + " has a wrong length");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 100})
    void reportsTruncationWithinLargeFrame(int remainingBytes) throws IOException {
        byte[] intact = writeBackup(record("a", BackupFormat.FRAME_BYTES));
        int length = 8 + frameLength(intact, 8) + BackupFormat.FRAME_HEADER_BYTES + remainingBytes;

        assertThatThrownBy(() -> read(Arrays.copyOf(intact, length))).hasMessageContaining("it ends at byte " + length);
    }

    static Stream<Arguments> invalidFiles() throws IOException {
        Frame header = Frame.newBuilder().setHeader(MANIFEST.toHeader()).build();
        Frame end = Frame.newBuilder().setEnd(End.getDefaultInstance()).build();
        return Stream.of(
                Arguments.of("text".getBytes(StandardCharsets.UTF_8), "is not a Quorumgate backup"),
                Arguments.of(writeFrames(end), "frame at byte 8 is not the header"),
                Arguments.of(writeFrames(header, header), "has a type that is not valid at this position"),
                Arguments.of(writeFrames(header, Frame.getDefaultInstance()), "has a wrong length of 0 bytes"),
                Arguments.of(writeFrames(header, end), "has a SHA-256 that does not match the data before it"),
                Arguments.of(
                        concat(writeBackup(record("a", 1)), new byte[1]),
                        "there are more bytes after its end, at byte "),
                Arguments.of(
                        writeFrames(Frame.newBuilder()
                                .setHeader(
                                        Header.newBuilder().setFormatVersion(99).setVersion("9.0"))
                                .build()),
                        "the backup has format 99, this program reads up to 1; use the version that wrote it, 9.0, or a"
                                + " later one"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("invalidFiles")
    void rejectsMalformedOrNewerBackupFiles(byte[] file, String message) {
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(CorruptBackupException.class)
                .hasMessageContaining(message);
    }

    private static String record(String key, int valueBytes) {
        return key + " " + valueBytes;
    }

    private static byte[] writeBackup(String... records) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, MANIFEST);
        for (String record : records) {
            int space = record.indexOf(' ');
            writer.addRecord(
                    record.substring(0, space).getBytes(StandardCharsets.UTF_8),
                    new byte[Integer.parseInt(record.substring(space + 1))]);
        }
        writer.finish();
        return out.toByteArray();
    }

    /** Returns a backup file that consists of arbitrary frames, each with a valid checksum. */
    private static byte[] writeFrames(Frame... frames) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(BackupFormat.magicBytes());
        for (Frame frame : frames) {
            byte[] message = frame.toByteArray();
            out.writeInt(message.length);
            out.writeInt(BackupFormat.computeChecksum(message));
            out.write(message);
        }
        return bytes.toByteArray();
    }

    private static byte[] concat(byte[] first, byte[] second) {
        byte[] joined = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, joined, first.length, second.length);
        return joined;
    }

    private static int frameLength(byte[] file, int offset) {
        return BackupFormat.FRAME_HEADER_BYTES
                + ByteBuffer.wrap(file, offset, 4).getInt();
    }

    private static List<String> read(byte[] file) throws IOException {
        try (BackupReader reader = BackupReader.open(new ByteArrayInputStream(file))) {
            return readRecords(reader);
        }
    }

    private static String sha256(byte[] file) throws IOException {
        try (BackupReader reader = BackupReader.open(new ByteArrayInputStream(file))) {
            readRecords(reader);
            return reader.sha256();
        }
    }

    private static List<String> readRecords(BackupReader reader) throws IOException {
        List<String> records = new ArrayList<>();
        while (reader.next()) {
            records.add(new String(reader.key(), StandardCharsets.UTF_8) + " " + reader.value().length);
        }
        return records;
    }
}
