package dev.quorumgate.admin.cli.importing;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A group to push.
 *
 * @param labels its grouping labels
 * @param families without those that the gateway itself adds
 * @param pushedAtNanos time of its last push to the old gateway, Unix nanoseconds
 * @param failedAtNanos time of the last refused push there; 0 for never
 */
public record SourceGroup(List<Label> labels, List<MetricFamily> families, long pushedAtNanos, long failedAtNanos) {
    /** The content type of {@link #body}. */
    public static final String CONTENT_TYPE =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    public SourceGroup {
        labels = List.copyOf(labels);
        families = List.copyOf(families);
    }

    public int series() {
        return families.stream().mapToInt(MetricFamily::getMetricCount).sum();
    }

    /** The body of a push that creates this group. */
    public ByteString body() {
        ByteString.Output out = ByteString.newOutput();
        try {
            for (MetricFamily family : families) {
                family.writeDelimitedTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // writing to memory cannot fail
        }
        return out.toByteString();
    }
}
