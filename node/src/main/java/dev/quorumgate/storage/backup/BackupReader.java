package dev.quorumgate.storage.backup;

import dev.quorumgate.proto.backup.End;
import dev.quorumgate.proto.backup.Frame;
import dev.quorumgate.proto.backup.Header;
import dev.quorumgate.proto.backup.Records;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Reads a backup file sequentially, with at most one frame in memory. Some corruption is detected only at the end of
 * the file, so the records cannot be trusted until {@link #next} returns false. Not thread-safe.
 */
public final class BackupReader implements Closeable {
    private final FrameReader frames;
    private final BackupManifest manifest;
    private List<Records.Record> frameRecords = List.of();
    private int nextIndex;
    private long recordCount;
    private Optional<String> sha256 = Optional.empty();

    private BackupReader(FrameReader frames, BackupManifest manifest) {
        this.frames = frames;
        this.manifest = manifest;
    }

    /**
     * Opens a backup and reads its header. Closing the reader closes {@code in}.
     *
     * @throws CorruptBackupException if the file is not a backup, or has a newer format
     */
    public static BackupReader open(InputStream in) throws IOException {
        FrameReader frames = new FrameReader(in);
        try {
            frames.readMagic();
            Frame firstFrame = frames.readFrame();
            if (!firstFrame.hasHeader()) {
                throw frames.corruptFrameError("is not the header");
            }
            Header header = firstFrame.getHeader();
            if (header.getFormatVersion() > BackupFormat.VERSION) {
                throw new CorruptBackupException("the backup has format " + header.getFormatVersion()
                        + ", this program reads up to " + BackupFormat.VERSION + "; use the version that wrote it, "
                        + header.getVersion() + ", or a later one");
            }
            return new BackupReader(frames, BackupManifest.fromHeader(header));
        } catch (IOException | RuntimeException e) {
            frames.close();
            throw e;
        }
    }

    /** Returns whether the file starts with the backup file signature. */
    public static boolean isBackup(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(BackupFormat.magicBytes().length), BackupFormat.magicBytes());
        }
    }

    public BackupManifest manifest() {
        return manifest;
    }

    /**
     * Advances to the next record.
     *
     * @return false at the end of the file, after the whole file has been verified
     * @throws CorruptBackupException if the file is corrupt
     */
    public boolean next() throws IOException {
        nextIndex++;
        while (nextIndex > frameRecords.size()) {
            if (sha256.isPresent()) {
                return false;
            }
            readFrame();
        }
        recordCount++;
        return true;
    }

    /** Returns the key of the current record. */
    public byte[] key() {
        return frameRecords.get(nextIndex - 1).getKey().toByteArray();
    }

    /** Returns the value of the current record. */
    public byte[] value() {
        return frameRecords.get(nextIndex - 1).getValue().toByteArray();
    }

    /**
     * Returns the hex-encoded SHA-256 of all bytes before the final frame, which identifies the file's content.
     *
     * @throws IllegalStateException if the file has not been read to its end
     */
    public String sha256() {
        return sha256.orElseThrow(() -> new IllegalStateException("the backup has not been read to its end"));
    }

    public long bytesRead() {
        return frames.position();
    }

    @Override
    public void close() throws IOException {
        frames.close();
    }

    private void readFrame() throws IOException {
        Frame frame = frames.readFrame();
        switch (frame.getPartCase()) {
            case RECORDS -> {
                frameRecords = frame.getRecords().getRecordsList();
                nextIndex = 1;
            }
            case END -> {
                verifyEndFrame(frame.getEnd(), frames.digest());
                frameRecords = List.of();
                nextIndex = 1;
            }
            case HEADER, PART_NOT_SET ->
                throw frames.corruptFrameError("has a type that is not valid at this position");
        }
    }

    private void verifyEndFrame(End end, byte[] digest) throws IOException {
        if (end.getRecords() != recordCount) {
            throw frames.corruptFrameError(
                    "has a count of " + end.getRecords() + " records, but there are " + recordCount + " before it");
        }
        if (!Arrays.equals(end.getSha256().toByteArray(), digest)) {
            throw frames.corruptFrameError("has a SHA-256 that does not match the data before it");
        }
        frames.requireEndOfFile();
        sha256 = Optional.of(HexFormat.of().formatHex(digest));
    }
}
