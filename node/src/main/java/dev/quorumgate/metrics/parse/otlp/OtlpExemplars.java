package dev.quorumgate.metrics.parse.otlp;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.LabelPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/** Converts the exemplars of an OTLP data point to Prometheus exemplars. */
final class OtlpExemplars {
    /** The OpenMetrics limit on the combined length of an exemplar's label names and values. */
    private static final int LABELS_LENGTH_MAX = 128;

    private static final int TRACE_ID_BYTES = 16;
    private static final int SPAN_ID_BYTES = 8;

    private OtlpExemplars() {}

    /** Converts the most recent exemplars, up to a limit, and returns them oldest first. */
    static List<Exemplar> convertLatest(List<io.opentelemetry.proto.metrics.v1.Exemplar> exemplars, int limit) {
        return exemplars.isEmpty()
                ? List.of()
                : exemplars.stream()
                        .sorted(Comparator.comparingLong(io.opentelemetry.proto.metrics.v1.Exemplar::getTimeUnixNano))
                        .skip(Math.max(0, exemplars.size() - limit))
                        .map(OtlpExemplars::convert)
                        .toList();
    }

    private static Exemplar convert(io.opentelemetry.proto.metrics.v1.Exemplar source) {
        List<Label> idLabels = new ArrayList<>();
        addIdLabel(idLabels, "span_id", source.getSpanId(), SPAN_ID_BYTES);
        addIdLabel(idLabels, "trace_id", source.getTraceId(), TRACE_ID_BYTES);
        List<Label> labels = new ArrayList<>(idLabels);
        OtlpAttributes.toLabels(source.getFilteredAttributesList(), OtlpNames::toLabelName).stream()
                .filter(label -> !label.name().isEmpty()
                        && idLabels.stream().noneMatch(id -> id.name().equals(label.name())))
                .forEach(labels::add);
        long length = labels.stream()
                .mapToLong(label -> label.name().length() + label.value().length())
                .sum();

        Exemplar.Builder exemplar =
                Exemplar.newBuilder().setValue(source.hasAsInt() ? (double) source.getAsInt() : source.getAsDouble());
        for (Label label : length <= LABELS_LENGTH_MAX ? labels : idLabels) {
            exemplar.addLabel(LabelPair.newBuilder().setName(label.name()).setValue(label.value()));
        }
        if (source.getTimeUnixNano() > 0) {
            Instant time = Instant.ofEpochSecond(0, source.getTimeUnixNano());
            exemplar.getTimestampBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano());
        }
        return exemplar.build();
    }

    /** Adds a trace or span ID as a label, unless the ID has the wrong length or is all zeros, which means no trace. */
    private static void addIdLabel(List<Label> labels, String name, ByteString id, int size) {
        if (id.size() == size && !Arrays.equals(id.toByteArray(), new byte[size])) {
            labels.add(new Label(name, HexFormat.of().formatHex(id.toByteArray())));
        }
    }
}
