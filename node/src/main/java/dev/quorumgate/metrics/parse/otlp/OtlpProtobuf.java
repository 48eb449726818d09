package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.format.Utf8;
import dev.quorumgate.metrics.parse.protobuf.DecodedSize;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/**
 * Reads the OTLP protobuf encoding. Invalid UTF-8 is replaced instead of rejected, because a Collector forwards it in
 * the same request as the metrics of other services. Unknown fields are kept, because they are part of the hashes that
 * identify stored senders and streams.
 */
final class OtlpProtobuf {
    private OtlpProtobuf() {}

    /** Parses a request; see {@link OtlpEncoding#parseRequest}. */
    static ExportMetricsServiceRequest parseRequest(InputStream body, LongConsumer memory)
            throws MalformedPushException {
        try {
            byte[] bytes = body.readAllBytes();
            long decodedBytes =
                    DecodedSize.estimate(ExportMetricsServiceRequest.getDescriptor(), bytes, Utf8::replaceMalformed);
            ParserMemory.chargeExcess(decodedBytes, bytes.length, memory);
            return ExportMetricsServiceRequest.parseFrom(bytes);
        } catch (IOException e) {
            throw new MalformedPushException(
                    Reason.of(
                            "the body is not an ExportMetricsServiceRequest in protobuf: %s",
                            String.valueOf(e.getMessage())),
                    Reason.of(
                            "JSON needs Content-Type: application/json, and a compressed body needs Content-Encoding: gzip"));
        }
    }
}
