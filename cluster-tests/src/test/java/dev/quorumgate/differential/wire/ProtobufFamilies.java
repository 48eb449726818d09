package dev.quorumgate.differential.wire;

import com.google.protobuf.ByteString;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads and writes metric families in the delimited protobuf format. */
public final class ProtobufFamilies {
    private ProtobufFamilies() {}

    private static final String CONTENT_TYPE =
            "Content-Type: application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    /** Returns the families in a request body, or an empty list if the body is not valid protobuf. */
    public static List<MetricFamily> fromRequest(Request request) {
        try {
            return request.isProtobuf() ? read(request.decompressedBody()) : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns a request that pushes one family as protobuf. */
    public static Request pushRequest(MetricFamily family) {
        return new Request("PUT", "/metrics/job/a", List.of(CONTENT_TYPE), write(List.of(family)));
    }

    public static List<MetricFamily> read(ByteString body) throws IOException {
        List<MetricFamily> families = new ArrayList<>();
        InputStream in = body.newInput();
        for (MetricFamily next = MetricFamily.parseDelimitedFrom(in);
                next != null;
                next = MetricFamily.parseDelimitedFrom(in)) {
            families.add(next);
        }
        return families;
    }

    public static ByteString write(List<MetricFamily> families) {
        ByteString.Output out = ByteString.newOutput();
        try {
            for (MetricFamily family : families) {
                family.writeDelimitedTo(out);
            }
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return out.toByteString();
    }

    /** Returns whether any metric in the family has values of several types. */
    public static boolean hasMultiTypeMetric(MetricFamily family) {
        return family.getMetricList().stream()
                .anyMatch(metric -> Stream.of(
                                        metric.hasGauge(),
                                        metric.hasCounter(),
                                        metric.hasUntyped(),
                                        metric.hasSummary(),
                                        metric.hasHistogram())
                                .filter(has -> has)
                                .count()
                        > 1);
    }

    /** Renders a metric for comparison, replacing a non-zero push time with a constant. */
    public static String toComparableString(MetricFamily family, Metric metric) {
        boolean isPushTime =
                family.getName().equals("push_time_seconds") || family.getName().equals("push_failure_time_seconds");
        if (isPushTime && metric.getGauge().getValue() > 0) {
            Metric.Builder normalized = metric.toBuilder();
            normalized.getGaugeBuilder().setValue(1);
            return normalized.build().toString();
        }
        return metric.toString();
    }
}
