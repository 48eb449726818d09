package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.quorumgate.metrics.model.BytesCache;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.log.Family;
import java.io.IOException;
import java.util.Optional;

/** Encodes and decodes the {@code Family} messages of the log. */
final class FamilyCodec {

    private static final int METRICS_TAG = Family.METRICS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** Most pushes repeat their names and HELP texts. With this cache, a node does not decode, check and hash them again. */
    private static final BytesCache<FamilyMetadata> KNOWN_HEADERS = new BytesCache<>();

    private FamilyCodec() {}

    static ByteString encode(MetricFamily family) {
        FamilyMetadata metadata = family.metadata();
        Family.Builder fields = Family.newBuilder()
                .setName(metadata.name())
                .setType(metadata.type().number())
                .setMetrics(UnsafeByteOperations.unsafeWrap(family.metrics()));
        metadata.help().ifPresent(fields::setHelp);
        metadata.unit().ifPresent(fields::setUnit);
        return fields.build().toByteString();
    }

    /**
     * Decodes a family. All versions write its metrics last.
     *
     * @throws IOException if it is damaged or has an unknown type
     */
    static MetricFamily decode(ByteString encoded) throws IOException {
        return decode(encoded.toByteArray());
    }

    static MetricFamily decode(byte[] bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        int headerLength = 0;
        int tag = in.readTag();
        for (; tag != 0 && tag != METRICS_TAG; tag = in.readTag()) {
            in.skipField(tag);
            headerLength = in.getTotalBytesRead();
        }
        byte[] metrics = tag == 0 ? new byte[0] : in.readByteArray();
        if (!in.isAtEnd()) {
            throw new IOException("it has a field after its metrics");
        }
        FamilyMetadata metadata = KNOWN_HEADERS.get(bytes, 0, headerLength);
        if (metadata == null) {
            metadata = metadata(bytes, headerLength);
            KNOWN_HEADERS.put(bytes, 0, headerLength, metadata);
        }
        return MetricFamily.ofCanonical(metadata, metrics);
    }

    private static FamilyMetadata metadata(byte[] bytes, int headerLength) throws IOException {
        Family fields = Family.parser().parseFrom(bytes, 0, headerLength);
        return new FamilyMetadata(
                fields.getName(),
                MetricType.ofNumber(fields.getType())
                        .orElseThrow(() -> new IOException("it has the metric type " + fields.getType())),
                fields.hasHelp() ? Optional.of(fields.getHelp()) : Optional.empty(),
                fields.hasUnit() ? Optional.of(fields.getUnit()) : Optional.empty());
    }
}
