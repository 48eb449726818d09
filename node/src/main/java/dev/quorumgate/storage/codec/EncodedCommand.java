package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;

/**
 * A command as encoded in an entry.
 *
 * @param bytes a {@code quorumgate.log.v1.Command}
 * @param format the lowest format of entries that supports its content
 * @param stores whether it stores something, and does not delete
 * @param unpackedBytes its size before its families were packed; 0 if they are not
 */
public record EncodedCommand(ByteString bytes, int format, boolean stores, int unpackedBytes) {
    public int size() {
        return bytes.size();
    }
}
