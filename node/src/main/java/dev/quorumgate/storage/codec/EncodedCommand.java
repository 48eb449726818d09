package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;

/**
 * A command that has been serialized for a log entry.
 *
 * @param bytes a serialized {@code quorumgate.log.v1.Command}
 * @param storesData true if the command stores data, as opposed to deleting data or changing rules
 * @param uncompressedBytes the command's size before its families were compressed, or 0 if they are not compressed
 */
public record EncodedCommand(ByteString bytes, boolean storesData, int uncompressedBytes) {
    public int size() {
        return bytes.size();
    }
}
