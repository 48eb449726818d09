package dev.quorumgate.storage.pushgateway;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * A group read from a Pushgateway.
 *
 * @param families the pushed metric families, without the gauges that the Pushgateway adds
 * @param pushedAtNanos the time of the last push in Unix nanoseconds, or 0 if there was none
 * @param failedAtNanos the time of the last rejected push in Unix nanoseconds, or 0 if there was none
 */
public record PushgatewayGroup(GroupingKey key, List<MetricFamily> families, long pushedAtNanos, long failedAtNanos) {
    /** The content type of {@link #toPushBody}. */
    public static final String CONTENT_TYPE =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    private static final double NANOS_PER_SECOND = 1e9;

    public PushgatewayGroup {
        families = List.copyOf(families);
    }

    /**
     * Converts seconds to nanoseconds, choosing a value that converts back to exactly the same seconds if possible.
     * Plain multiplication does not always round-trip, because both conversions round.
     */
    public static long secondsToNanos(double seconds) {
        double nanos = seconds * NANOS_PER_SECOND;
        return (long) DoubleStream.of(nanos, Math.nextUp(nanos), Math.nextDown(nanos))
                .filter(each -> each / NANOS_PER_SECOND == seconds)
                .findFirst()
                .orElse(nanos);
    }

    /** Returns whether the group has had a successful push, rather than only a recorded failure. */
    public boolean wasPushed() {
        return pushedAtNanos != 0 || !families.isEmpty();
    }

    public int seriesCount() {
        return families.stream().mapToInt(MetricFamily::getMetricCount).sum();
    }

    public PushgatewayGroup withFamilies(List<MetricFamily> newFamilies) {
        return new PushgatewayGroup(key, newFamilies, pushedAtNanos, failedAtNanos);
    }

    /** Returns the body of a push that creates this group. */
    public ByteString toPushBody() {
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
