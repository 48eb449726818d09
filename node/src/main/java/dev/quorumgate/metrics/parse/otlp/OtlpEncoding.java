package dev.quorumgate.metrics.parse.otlp;

import com.google.protobuf.Message;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.ParserMemory;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The OTLP wire encodings, which decode export requests and encode responses. */
public enum OtlpEncoding {
    PROTOBUF("application/x-protobuf"),
    JSON("application/json");

    private static final int RESOURCES_MAX = 10_000;

    private final String contentType;

    OtlpEncoding(String contentType) {
        this.contentType = contentType;
    }

    /** Returns the encoding for a {@code Content-Type} value, or empty if the type is unsupported. */
    public static Optional<OtlpEncoding> of(String contentType) {
        String name = contentType.split(";", 2)[0].strip();
        return Stream.of(values())
                .filter(each -> each.contentType.equalsIgnoreCase(name))
                .findAny();
    }

    public String contentType() {
        return contentType;
    }

    /**
     * Parses an export request, and returns the resources that have data points.
     *
     * @param memory called before the parser uses more than the caller has reserved, which is
     *     {@link ParserMemory#WORST_BYTES_PER_BYTE} for the decoded messages and as much for the result; may throw
     * @throws MalformedPushException if the body cannot be decoded or has too many resources
     */
    public List<ExportedResource> parseRequest(InputStream body, LongConsumer memory) throws MalformedPushException {
        ExportMetricsServiceRequest request =
                this == JSON ? OtlpJson.parseRequest(body) : OtlpProtobuf.parseRequest(body, memory);
        if (request.getResourceMetricsCount() > RESOURCES_MAX) {
            throw new MalformedPushException(
                    Reason.of(
                            "the export has %s resources, and the limit is %s",
                            request.getResourceMetricsCount(), RESOURCES_MAX),
                    Reason.of("send smaller batches"));
        }
        return ExportedResource.markSiblings(request.getResourceMetricsList().stream()
                .map(ResourceReader::read)
                .filter(resource -> resource.pointCount() > 0)
                .toList());
    }

    /** Encodes an export response or an error status. */
    public byte[] encodeResponse(Message response) {
        return this == JSON ? OtlpJson.encodeResponse(response) : response.toByteArray();
    }
}
