package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * An encoded batch of commands to be appended to the Raft log. Immutable, provided that callers do not modify the byte
 * array.
 */
public final class Proposal {
    private final Id id;
    private final byte[] entry;

    /**
     * Identifies a batch across retries, so that the batch is applied only once.
     *
     * @param clientId the Ratis client ID of the node that received the commands
     * @param callId a number that is unique for the client ID
     */
    public record Id(ByteString clientId, long callId) {}

    /**
     * Creates a proposal without copying the array.
     *
     * @param entry an encoded log entry without a timestamp
     */
    public Proposal(Id id, byte[] entry) {
        this.id = id;
        this.entry = entry;
    }

    /** Returns a random client ID. Ratis requires a 16-byte UUID. */
    public static ByteString newClientId() {
        UUID id = UUID.randomUUID();
        return ByteString.copyFrom(ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array());
    }

    public Id id() {
        return id;
    }

    /** Returns the entry's approximate size once a node has decompressed it to apply it. */
    public int uncompressedBytes() {
        return Math.max(entry.length, CommandCodec.readUncompressedSize(entry));
    }

    public byte[] entry() {
        return entry;
    }
}
