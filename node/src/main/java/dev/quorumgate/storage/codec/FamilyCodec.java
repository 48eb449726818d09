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
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes metric families as the Raft log's {@code Family} protobuf messages. */
final class FamilyCodec {

    private static final int METRICS_TAG = Family.METRICS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /**
     * Caches decoded family metadata. Most pushes repeat their metric names and HELP texts, which then need not be
     * decoded, validated and hashed again.
     */
    private static final BytesCache<FamilyMetadata> METADATA_CACHE = new BytesCache<>();

    private FamilyCodec() {}

    /**
     * Encodes a metric family. Produces the same bytes as the generated protobuf builder, but avoids the builder's two
     * passes over each string.
     */
    static ByteString encode(MetricFamily family) {
        FamilyMetadata metadata = family.metadata();
        int type = metadata.type().number();
        byte[] name = metadata.name().getBytes(StandardCharsets.UTF_8);
        byte[] help = toUtf8OrNull(metadata.help());
        byte[] unit = toUtf8OrNull(metadata.unit());
        byte[] metrics = family.metricCount() == 0 ? null : family.metrics();
        int size = computeFieldSize(Family.NAME_FIELD_NUMBER, name)
                + (type == 0 ? 0 : CodedOutputStream.computeUInt32Size(Family.TYPE_FIELD_NUMBER, type))
                + computeFieldSize(Family.HELP_FIELD_NUMBER, help)
                + computeFieldSize(Family.UNIT_FIELD_NUMBER, unit)
                + computeFieldSize(Family.METRICS_FIELD_NUMBER, metrics);
        return UnsafeByteOperations.unsafeWrap(ProtobufBytes.serialize(size, out -> {
            writeIfPresent(out, Family.NAME_FIELD_NUMBER, name);
            if (type != 0) {
                out.writeUInt32(Family.TYPE_FIELD_NUMBER, type);
            }
            writeIfPresent(out, Family.HELP_FIELD_NUMBER, help);
            writeIfPresent(out, Family.UNIT_FIELD_NUMBER, unit);
            writeIfPresent(out, Family.METRICS_FIELD_NUMBER, metrics);
        }));
    }

    private static byte @Nullable [] toUtf8OrNull(Optional<String> text) {
        return text.isEmpty() ? null : text.get().getBytes(StandardCharsets.UTF_8);
    }

    private static int computeFieldSize(int field, byte @Nullable [] value) {
        return value == null ? 0 : CodedOutputStream.computeByteArraySize(field, value);
    }

    private static void writeIfPresent(CodedOutputStream out, int field, byte @Nullable [] value) throws IOException {
        if (value != null) {
            out.writeByteArray(field, value);
        }
    }

    /**
     * Decodes a metric family. The metrics must be the last field, which is where all versions write them.
     *
     * @throws IOException if the family is corrupt or has an unknown metric type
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
        FamilyMetadata metadata = METADATA_CACHE.get(bytes, 0, headerLength);
        if (metadata == null) {
            metadata = parseMetadata(bytes, headerLength);
            METADATA_CACHE.put(bytes, 0, headerLength, metadata);
        }
        return MetricFamily.ofCanonical(metadata, metrics);
    }

    private static FamilyMetadata parseMetadata(byte[] bytes, int headerLength) throws IOException {
        Family fields = Family.parser().parseFrom(bytes, 0, headerLength);
        return new FamilyMetadata(
                fields.getName(),
                MetricType.ofNumber(fields.getType())
                        .orElseThrow(() -> new IOException("it has the metric type " + fields.getType())),
                fields.hasHelp() ? Optional.of(fields.getHelp()) : Optional.empty(),
                fields.hasUnit() ? Optional.of(fields.getUnit()) : Optional.empty());
    }
}
