package dev.quorumgate.metrics.parse.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Estimates the memory of the objects that a generated protobuf parser would create, without creating any. The length
 * of the input does not bound that memory well: two bytes encode an empty message or an unknown field.
 */
public final class DecodedSize {
    /** The memory for a message and the headers of its strings and lists. */
    private static final int MESSAGE_BYTES = 128;

    /** The memory for an unknown field, which protobuf keeps in a tree map of lists. */
    private static final int UNKNOWN_FIELD_BYTES = 400;

    /** The nesting depth at which protobuf's parser rejects a message. */
    private static final int DEPTH_MAX = 100;

    /** Receives the byte range of each string field. */
    public interface StringVisitor {
        void visit(byte[] bytes, int from, int to);
    }

    private final byte[] bytes;
    private final CodedInputStream in;
    private final StringVisitor strings;

    private DecodedSize(byte[] bytes, StringVisitor strings) {
        this.bytes = bytes;
        this.in = CodedInputStream.newInstance(bytes);
        this.strings = strings;
    }

    /**
     * Returns the estimate in bytes, without the contents of strings and numeric lists.
     *
     * @throws IOException if the bytes are not a valid message
     */
    public static long estimate(Descriptor type, byte[] bytes, StringVisitor strings) throws IOException {
        return new DecodedSize(bytes, strings).readMessage(type, 0);
    }

    private long readMessage(Descriptor type, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new InvalidProtocolBufferException("messages are nested more than " + DEPTH_MAX + " deep");
        }
        long size = MESSAGE_BYTES;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || !hasWireType(field, WireFormat.getTagWireType(tag))) {
                size += skipUnknownField(tag);
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                size += readMessage(field.getMessageType(), depth + 1);
                in.popLimit(outerLimit);
            } else if (field.getType() == FieldDescriptor.Type.STRING) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                strings.visit(bytes, in.getTotalBytesRead() - length, in.getTotalBytesRead());
            } else {
                in.skipField(tag);
            }
        }
        return size;
    }

    private static boolean hasWireType(FieldDescriptor field, int wireType) {
        return wireType == field.getLiteType().getWireType()
                || (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable());
    }

    /** Skips an unknown field, and returns its memory. A group may contain another field for every two bytes. */
    private long skipUnknownField(int tag) throws IOException {
        int start = in.getTotalBytesRead();
        in.skipField(tag);
        boolean isGroup = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP;
        return UNKNOWN_FIELD_BYTES * (1L + (isGroup ? (in.getTotalBytesRead() - start) / 2 : 0));
    }
}
