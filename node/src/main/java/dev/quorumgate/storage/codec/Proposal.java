package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import org.apache.ratis.protocol.ClientId;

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

    /** Returns a random client id, in the form that Ratis requires. */
    public static ByteString newClientId() {
        return ByteString.copyFrom(ClientId.randomId().toByteString().asReadOnlyByteBuffer());
    }

    public Id id() {
        return id;
    }

    public byte[] entry() {
        return entry;
    }
}
