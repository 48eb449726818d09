package dev.quorumgate.metrics.write;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.WireFormat;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes families in the protobuf text format, either with one line per field or with one line per family. Clients
 * cannot rely on the exact whitespace, because the Pushgateway varies it deliberately.
 */
public final class ProtobufTextEncoder {
    private static final TextFormat.Printer PRINTER = TextFormat.printer().escapingNonAscii(false);

    /**
     * The size above which a message is printed one field at a time, because its text can be fifty times as large. A
     * histogram of 1 MB then prints in a heap of 32 MiB, instead of more than 96 MiB.
     */
    private static final int WHOLE_BYTES_MAX = 2048;

    private final ByteBuilder out;
    private final TextFormat.Printer printer;
    private final boolean isCompact;

    /** Creates an encoder, which writes one line per family if {@code isCompact} is true. */
    public ProtobufTextEncoder(ByteBuilder out, boolean isCompact) {
        this.out = out;
        this.printer = PRINTER.emittingSingleLine(isCompact);
        this.isCompact = isCompact;
    }

    /** Writes the metadata that precedes a family's metrics. */
    public void appendHeader(String name, Optional<String> help, Optional<String> unit, MetricType type) {
        MetricFamily.Builder family = MetricFamily.newBuilder().setName(name);
        help.ifPresent(family::setHelp);
        family.setType(dev.quorumgate.proto.client.MetricType.forNumber(type.number()));
        unit.ifPresent(family::setUnit);
        out.append(printer.printToString(family));
    }

    /** Writes a family's metrics as {@code type}, which must be compatible with their stored type. */
    public void appendMetrics(dev.quorumgate.metrics.model.MetricFamily family, MetricType type) {
        try {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                int length = metric.metricEnd() - metric.metricStart();
                if (length > WHOLE_BYTES_MAX && !type.isScalar()) {
                    appendFields(MetricFamily.getDescriptor(), metric.bytes(), metric.metricStart(), length, 0);
                } else {
                    ByteBuilder typed = new ByteBuilder(length);
                    ProtobufEncoder.appendMetric(typed, metric, family.type(), type);
                    appendMessage(MetricFamily.parseFrom(typed.array()), 0);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("a stored metric does not parse", e);
        }
    }

    /** Writes the newline that terminates a family. */
    public void endFamily() {
        out.append('\n');
    }

    /**
     * Writes a message's fields in the same order as the protobuf printer: by field number, with unknown fields last.
     */
    private void appendFields(Descriptor type, byte[] bytes, int start, int length, int depth) throws IOException {
        List<FieldDescriptor> fields = type.getFields().stream()
                .sorted(Comparator.comparing(FieldDescriptor::getNumber))
                .toList();
        for (FieldDescriptor field : fields) {
            appendField(type, field, bytes, start, length, depth);
        }
        appendField(type, null, bytes, start, length, depth);
    }

    /** Writes each occurrence of a field in a message, or the unknown fields if {@code field} is null. */
    private void appendField(
            Descriptor type, @Nullable FieldDescriptor field, byte[] bytes, int start, int length, int depth)
            throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, start, length);
        while (!in.isAtEnd()) {
            int from = start + in.getTotalBytesRead();
            int tag = in.readTag();
            int size = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED ? in.readInt32() : -1;
            if (size < 0) {
                in.skipField(tag);
            } else {
                in.skipRawBytes(size);
            }
            int to = start + in.getTotalBytesRead();
            if (!Objects.equals(type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)), field)) {
                continue;
            }
            if (field != null && size > WHOLE_BYTES_MAX && field.isPackable()) {
                appendPackedField(field, CodedInputStream.newInstance(bytes, to - size, size), depth);
            } else if (field != null && size > WHOLE_BYTES_MAX && field.getType() == FieldDescriptor.Type.MESSAGE) {
                appendLine(field.getName() + " {", depth);
                appendFields(field.getMessageType(), bytes, to - size, size, depth + 1);
                appendLine("}", depth);
            } else {
                appendMessage(
                        DynamicMessage.parseFrom(type, CodedInputStream.newInstance(bytes, from, to - from)), depth);
            }
        }
    }

    /**
     * Writes one line per element of a packed field. The Prometheus client model packs only bucket deltas and bucket
     * counts.
     */
    private void appendPackedField(FieldDescriptor field, CodedInputStream in, int depth) throws IOException {
        while (!in.isAtEnd()) {
            String number = field.getType() == FieldDescriptor.Type.DOUBLE
                    ? Double.toString(in.readDouble())
                    : Long.toString(in.readSInt64());
            appendLine(field.getName() + ": " + number, depth);
        }
    }

    private void appendMessage(Message message, int depth) {
        // Not String.lines: the printer does not escape a carriage return.
        for (String line : printer.printToString(message).split("\n", -1)) {
            if (!line.isEmpty()) {
                appendLine(line, depth);
            }
        }
    }

    private void appendLine(String line, int depth) {
        if (isCompact) {
            out.append(' ').append(line);
        } else {
            out.append("  ".repeat(depth)).append(line).append('\n');
        }
    }
}
