package dev.quorumgate.metrics.parse.otlp;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.Utf8;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the OTLP protobuf encoding. Invalid UTF-8 is replaced instead of rejected, because a Collector forwards it in
 * the same request as the metrics of other services.
 */
final class OtlpProtobuf {
    /** The nesting depth at which protobuf's parser rejects a message. */
    private static final int DEPTH_MAX = 100;

    private OtlpProtobuf() {}

    /** Parses a request from a stream that supports {@link InputStream#reset}. */
    static ExportMetricsServiceRequest parseRequest(InputStream body) throws MalformedPushException {
        try {
            try {
                return ExportMetricsServiceRequest.parseFrom(body);
            } catch (InvalidProtocolBufferException e) {
                body.reset();
                byte[] bytes = body.readAllBytes();
                repairStrings(ExportMetricsServiceRequest.getDescriptor(), bytes, 0, bytes.length, 0);
                return ExportMetricsServiceRequest.parseFrom(bytes);
            }
        } catch (IOException e) {
            throw new MalformedPushException(
                    "the body is not an ExportMetricsServiceRequest in protobuf: " + e.getMessage(),
                    "JSON needs Content-Type: application/json, and a compressed body needs Content-Encoding: gzip");
        }
    }

    private static void repairStrings(Descriptor type, byte[] bytes, int from, int to, int depth) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, from, to - from);
        for (int tag = in.readTag(); tag != 0 && depth <= DEPTH_MAX; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.skipField(tag);
                continue;
            }
            int length = in.readRawVarint32();
            int start = from + in.getTotalBytesRead();
            in.skipRawBytes(length);
            if (field.getType() == FieldDescriptor.Type.STRING) {
                Utf8.replaceMalformed(bytes, start, start + length);
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                repairStrings(field.getMessageType(), bytes, start, start + length, depth + 1);
            }
        }
    }
}
