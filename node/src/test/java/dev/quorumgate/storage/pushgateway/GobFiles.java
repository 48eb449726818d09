package dev.quorumgate.storage.pushgateway;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds Pushgateway persistence files in Go's gob encoding. Unlike the Pushgateway, it uses different type IDs and
 * adds a TTL field, as a fork does.
 */
public final class GobFiles {
    private static final int INT = 2;
    private static final int STRING = 6;
    private static final int GROUPS = 70;
    private static final int GROUP = 71;
    private static final int LABELS = 72;
    private static final int FAMILIES = 73;
    private static final int FAMILY = 74;
    private static final int OPAQUE = 75;

    private GobFiles() {}

    /** Returns a group of gauges with the value 1. The file stores its push time only in the family timestamps. */
    public static PushgatewayGroup group(String job, long pushedAtSeconds, String... names) {
        List<MetricFamily> families = Stream.of(names)
                .map(name -> MetricFamily.newBuilder()
                        .setName(name)
                        .setType(MetricType.GAUGE)
                        .addMetric(
                                Metric.newBuilder().setGauge(Gauge.newBuilder().setValue(1)))
                        .build())
                .toList();
        return new PushgatewayGroup(GroupingKey.ofJob(job), families, TimeUnit.SECONDS.toNanos(pushedAtSeconds), 0);
    }

    public static byte[] of(PushgatewayGroup... groups) {
        GobWriter value = new GobWriter().putSigned(GROUPS).putUnsigned(0, groups.length);
        for (PushgatewayGroup group : groups) {
            value.putString(group.key().toString()).putUnsigned(1).putSigned(60); // the time to live
            value.putUnsigned(1, group.key().labels().size());
            group.key().labels().forEach(label -> value.putString(label.name()).putString(label.value()));
            value.putUnsigned(1, group.families().size());
            for (MetricFamily family : group.families()) {
                value.putString(family.getName()).putUnsigned(1).putBytes(encodeTime(group.pushedAtNanos()));
                value.putUnsigned(1).putBytes(family.toByteArray()).putUnsigned(0);
            }
            value.putUnsigned(0);
        }
        return new GobWriter()
                .putBytes(encodeMapType(GROUPS, STRING, GROUP))
                .putBytes(encodeStructType(GROUP, List.of("TTL", "Labels", "Metrics"), INT, LABELS, FAMILIES))
                .putBytes(encodeMapType(LABELS, STRING, STRING))
                .putBytes(encodeMapType(FAMILIES, STRING, FAMILY))
                .putBytes(encodeStructType(FAMILY, List.of("Timestamp", "GobbableMetricFamily"), OPAQUE, OPAQUE))
                .putBytes(
                        new GobWriter().putSigned(-OPAQUE).putUnsigned(5, 0, 0).toByteArray())
                .putBytes(value.toByteArray())
                .toByteArray();
    }

    /** Returns a file whose first map key is a recursive struct, nested to the given depth. */
    static byte[] deeplyNestedFile(int depth) {
        GobWriter value = new GobWriter().putSigned(GROUPS).putUnsigned(0, 1);
        IntStream.range(0, depth).forEach(level -> value.putUnsigned(1));
        return new GobWriter()
                .putBytes(encodeMapType(GROUPS, GROUP, GROUP))
                .putBytes(encodeStructType(GROUP, List.of("Labels", "Metrics"), GROUP, GROUP))
                .putBytes(value.toByteArray())
                .toByteArray();
    }

    private static byte[] encodeTime(long nanos) {
        return ByteBuffer.allocate(15)
                .put((byte) 1)
                .putLong(TimeUnit.NANOSECONDS.toSeconds(nanos) + 62_135_596_800L)
                .array();
    }

    private static byte[] encodeMapType(int id, int key, int element) {
        return new GobWriter()
                .putSigned(-id)
                .putUnsigned(4, 2)
                .putSigned(key)
                .putUnsigned(1)
                .putSigned(element)
                .putUnsigned(0, 0)
                .toByteArray();
    }

    private static byte[] encodeStructType(int id, List<String> names, int... types) {
        GobWriter out = new GobWriter().putSigned(-id).putUnsigned(3, 2, types.length);
        for (int i = 0; i < types.length; i++) {
            out.putUnsigned(1)
                    .putString(names.get(i))
                    .putUnsigned(1)
                    .putSigned(types[i])
                    .putUnsigned(0);
        }
        return out.putUnsigned(0, 0).toByteArray();
    }

    private static final class GobWriter extends ByteArrayOutputStream {
        GobWriter putUnsigned(long... numbers) {
            for (long number : numbers) {
                if (number < 128) {
                    write((int) number);
                } else {
                    write(-Integer.BYTES);
                    writeBytes(ByteBuffer.allocate(Integer.BYTES)
                            .putInt((int) number)
                            .array());
                }
            }
            return this;
        }

        GobWriter putSigned(long number) {
            return putUnsigned(number < 0 ? ~number << 1 | 1 : number << 1);
        }

        GobWriter putBytes(byte[] bytes) {
            putUnsigned(bytes.length).writeBytes(bytes);
            return this;
        }

        GobWriter putString(String text) {
            return putBytes(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
