package dev.quorumgate.storage.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;

/** Serializes protobuf fields into a byte array whose exact size is known in advance. */
final class ProtobufBytes {
    private ProtobufBytes() {}

    interface FieldWriter {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    static byte[] serialize(int size, FieldWriter writer) {
        byte[] bytes = new byte[size];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            writer.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new IllegalStateException("the fields have more than " + size + " bytes", e);
        }
        return bytes;
    }
}
