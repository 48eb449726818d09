package dev.quorumgate.storage.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.quorumgate.metrics.model.BytesCache;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.log.Family;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Encodes and decodes the {@code Family} messages of the log. Jobs push the same names and HELP texts again and again, so recent ones are
 * cached in both directions. The caches never change a result. Calls may overlap.
 */
final class FamilyCodec {
    private static final int SLOTS = 2048;
    private static final int CACHED_BYTES_MAX = 512;
    private static final int METRICS_TAG = Family.METRICS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final AtomicReferenceArray<Header> byMetadata = new AtomicReferenceArray<>(SLOTS);
    private static final BytesCache<FamilyMetadata> byBytes = new BytesCache<>();

    /** The fields before the metrics, decoded and encoded. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Header(FamilyMetadata metadata, byte[] bytes) {}

    private FamilyCodec() {}

    static ByteString encode(MetricFamily family) {
        byte[] header = header(family.metadata());
        byte[] metrics = family.metrics();
        if (metrics.length == 0) {
            return UnsafeByteOperations.unsafeWrap(header);
        }
        int size = header.length + CodedOutputStream.computeByteArraySize(Family.METRICS_FIELD_NUMBER, metrics);
        return UnsafeByteOperations.unsafeWrap(WireBytes.of(size, out -> {
            out.writeRawBytes(header);
            out.writeByteArray(Family.METRICS_FIELD_NUMBER, metrics);
        }));
    }

    private static byte[] header(FamilyMetadata metadata) {
        int slot = metadata.name().hashCode() & (SLOTS - 1);
        Header known = byMetadata.get(slot);
        if (known != null && known.metadata.equals(metadata)) {
            return known.bytes;
        }
        Family.Builder fields = Family.newBuilder()
                .setName(metadata.name())
                .setType(metadata.type().number());
        metadata.help().ifPresent(fields::setHelp);
        metadata.unit().ifPresent(fields::setUnit);
        byte[] header = fields.build().toByteArray();
        if (header.length <= CACHED_BYTES_MAX) {
            byMetadata.set(slot, new Header(metadata, header));
        }
        return header;
    }

    /**
     * Decodes a family. All versions write its metrics last.
     *
     * @throws IOException if it is damaged or has an unknown type
     */
    static MetricFamily decode(ByteString encoded) throws IOException {
        byte[] bytes = encoded.toByteArray();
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
        return MetricFamily.ofCanonical(metadata(bytes, headerLength), metrics);
    }

    private static FamilyMetadata metadata(byte[] bytes, int headerLength) throws IOException {
        FamilyMetadata known = byBytes.get(bytes, 0, headerLength);
        if (known != null) {
            return known;
        }
        Family fields = Family.parser().parseFrom(bytes, 0, headerLength);
        FamilyMetadata metadata = new FamilyMetadata(
                fields.getName(),
                MetricType.ofNumber(fields.getType())
                        .orElseThrow(() -> new IOException("it has the metric type " + fields.getType())),
                fields.hasHelp() ? Optional.of(fields.getHelp()) : Optional.empty(),
                fields.hasUnit() ? Optional.of(fields.getUnit()) : Optional.empty());
        byBytes.put(bytes, 0, headerLength, metadata);
        return metadata;
    }
}
