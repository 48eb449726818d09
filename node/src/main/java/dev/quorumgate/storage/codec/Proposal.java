package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.UUID;

/** A batch to be appended to the log. Immutable; the array must not change. */
public final class Proposal {
    private final Id id;
    private final byte[] entry;

    /**
     * Identifies a batch through all attempts to append it, so that it is applied once.
     *
     * @param clientId of the node that accepted the commands
     * @param callId unique for the client id
     */
    public record Id(ByteString clientId, long callId) {}

    /** @param entry an encoded log entry without its time */
    public Proposal(Id id, byte[] entry) {
        this.id = id;
        this.entry = entry;
    }

    /** Returns a random client id. Ratis requires the 16 bytes of a UUID. */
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

    /** Returns the size of the entry as a node holds it when it applies it. */
    public int unpackedBytes() {
        return Math.max(entry.length, CommandCodec.unpackedBytes(entry));
    }

    public byte[] entry() {
        return entry;
    }
}
