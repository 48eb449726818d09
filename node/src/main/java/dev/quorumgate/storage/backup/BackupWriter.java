package dev.quorumgate.storage.backup;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorumgate.proto.backup.End;
import dev.quorumgate.proto.backup.Frame;
import dev.quorumgate.proto.backup.Records;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Writes a backup file sequentially, with at most one frame in memory. Not thread-safe. */
public final class BackupWriter {
    private final OutputStream out;
    private final HashingOutputStream hashedOut;
    private Records.Builder pendingRecords = Records.newBuilder();
    private int pendingBytes;
    private long recordCount;

    /** Creates the writer, and immediately writes the file header. */
    public BackupWriter(OutputStream out, BackupManifest manifest) throws IOException {
        this.out = out;
        this.hashedOut = new HashingOutputStream(Hashing.sha256(), out);
        hashedOut.write(BackupFormat.magicBytes());
        writeFrame(Frame.newBuilder().setHeader(manifest.toHeader()).build());
    }

    /** Adds a record to the backup. Records must be added in key order. */
    public void addRecord(byte[] key, byte[] value) throws IOException {
        pendingRecords.addRecords(Records.Record.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setValue(UnsafeByteOperations.unsafeWrap(value)));
        pendingBytes += key.length + value.length;
        recordCount++;
        if (pendingBytes >= BackupFormat.FRAME_BYTES) {
            writePendingRecords();
        }
    }

    /** Writes the final frame and flushes the stream. Readers reject a file without the final frame as corrupt. */
    public void finish() throws IOException {
        if (pendingBytes > 0) {
            writePendingRecords();
        }
        ByteString sha256 = UnsafeByteOperations.unsafeWrap(hashedOut.hash().asBytes());
        writeFrame(Frame.newBuilder()
                .setEnd(End.newBuilder().setRecords(recordCount).setSha256(sha256))
                .build());
        out.flush();
    }

    private void writePendingRecords() throws IOException {
        writeFrame(Frame.newBuilder().setRecords(pendingRecords).build());
        pendingRecords = Records.newBuilder();
        pendingBytes = 0;
    }

    private void writeFrame(Frame frame) throws IOException {
        byte[] message = frame.toByteArray();
        // The final frame contains the hash of everything before it.
        DataOutputStream data = new DataOutputStream(frame.hasEnd() ? out : hashedOut);
        data.writeInt(message.length);
        data.writeInt(BackupFormat.computeChecksum(message));
        data.write(message);
    }
}
