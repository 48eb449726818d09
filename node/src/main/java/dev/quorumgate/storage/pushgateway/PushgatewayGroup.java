package dev.quorumgate.storage.pushgateway;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * A group as a Pushgateway holds it.
 *
 * @param families without those that the gateway itself adds
 * @param pushedAtNanos time of its last push, in Unix nanoseconds; 0 for never
 * @param failedAtNanos time of its last refused push; 0 for never
 */
public record PushgatewayGroup(GroupingKey key, List<MetricFamily> families, long pushedAtNanos, long failedAtNanos) {
    /** The content type of {@link #body}. */
    public static final String CONTENT_TYPE =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    private static final double NANOS_PER_SECOND = 1e9;

    public PushgatewayGroup {
        families = List.copyOf(families);
    }

    /** Returns nanoseconds that convert back to exactly the same seconds. Both are rounded, and not every number of nanoseconds does. */
    public static long nanosOf(double seconds) {
        double nanos = seconds * NANOS_PER_SECOND;
        return (long) DoubleStream.of(nanos, Math.nextUp(nanos), Math.nextDown(nanos))
                .filter(each -> each / NANOS_PER_SECOND == seconds)
                .findFirst()
                .orElse(nanos);
    }

    /** Returns whether the group has the result of a push. Otherwise it only records a failure. */
    public boolean wasPushed() {
        return pushedAtNanos != 0 || !families.isEmpty();
    }

    public int series() {
        return families.stream().mapToInt(MetricFamily::getMetricCount).sum();
    }

    public PushgatewayGroup with(List<MetricFamily> other) {
        return new PushgatewayGroup(key, other, pushedAtNanos, failedAtNanos);
    }

    /** Returns the body of a push that creates this group. */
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
