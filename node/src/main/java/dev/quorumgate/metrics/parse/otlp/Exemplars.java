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
final class Exemplars {
    /** The OpenMetrics limit on the combined length of an exemplar's label names and values. */
    private static final int LENGTH_MAX = 128;

    private static final int TRACE_ID_BYTES = 16;
    private static final int SPAN_ID_BYTES = 8;

    private Exemplars() {}

    /** Converts the most recent exemplars, up to a limit, and returns them oldest first. */
    static List<Exemplar> latest(List<io.opentelemetry.proto.metrics.v1.Exemplar> all, int most) {
        return all.isEmpty()
                ? List.of()
                : all.stream()
                        .sorted(Comparator.comparingLong(io.opentelemetry.proto.metrics.v1.Exemplar::getTimeUnixNano))
                        .skip(Math.max(0, all.size() - most))
                        .map(Exemplars::of)
                        .toList();
    }

    private static Exemplar of(io.opentelemetry.proto.metrics.v1.Exemplar sent) {
        List<Label> ids = new ArrayList<>();
        addId(ids, "span_id", sent.getSpanId(), SPAN_ID_BYTES);
        addId(ids, "trace_id", sent.getTraceId(), TRACE_ID_BYTES);
        List<Label> all = new ArrayList<>(ids);
        Attributes.labels(sent.getFilteredAttributesList(), OtlpNames::label).stream()
                .filter(label -> !label.name().isEmpty()
                        && ids.stream().noneMatch(id -> id.name().equals(label.name())))
                .forEach(all::add);
        long length = all.stream()
                .mapToLong(label -> label.name().length() + label.value().length())
                .sum();

        Exemplar.Builder exemplar =
                Exemplar.newBuilder().setValue(sent.hasAsInt() ? (double) sent.getAsInt() : sent.getAsDouble());
        for (Label label : length <= LENGTH_MAX ? all : ids) {
            exemplar.addLabel(LabelPair.newBuilder().setName(label.name()).setValue(label.value()));
        }
        if (sent.getTimeUnixNano() > 0) {
            Instant time = Instant.ofEpochSecond(0, sent.getTimeUnixNano());
            exemplar.getTimestampBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano());
        }
        return exemplar.build();
    }

    /** Adds a trace or span ID as a label, unless the ID has the wrong length or is all zeros, which means no trace. */
    private static void addId(List<Label> labels, String name, ByteString id, int size) {
        if (id.size() == size && !Arrays.equals(id.toByteArray(), new byte[size])) {
            labels.add(new Label(name, HexFormat.of().formatHex(id.toByteArray())));
        }
    }
}
