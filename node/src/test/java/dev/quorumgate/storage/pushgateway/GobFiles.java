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
        Out value = new Out().signed(GROUPS).unsigned(0, groups.length);
        for (PushgatewayGroup group : groups) {
            value.text(group.key().toString()).unsigned(1).signed(60); // the time to live
            value.unsigned(1, group.key().labels().size());
            group.key().labels().forEach(label -> value.text(label.name()).text(label.value()));
            value.unsigned(1, group.families().size());
            for (MetricFamily family : group.families()) {
                value.text(family.getName()).unsigned(1).bytes(time(group.pushedAtNanos()));
                value.unsigned(1).bytes(family.toByteArray()).unsigned(0);
            }
            value.unsigned(0);
        }
        return new Out()
                .bytes(map(GROUPS, STRING, GROUP))
                .bytes(struct(GROUP, List.of("TTL", "Labels", "Metrics"), INT, LABELS, FAMILIES))
                .bytes(map(LABELS, STRING, STRING))
                .bytes(map(FAMILIES, STRING, FAMILY))
                .bytes(struct(FAMILY, List.of("Timestamp", "GobbableMetricFamily"), OPAQUE, OPAQUE))
                .bytes(new Out().signed(-OPAQUE).unsigned(5, 0, 0).toByteArray())
                .bytes(value.toByteArray())
                .toByteArray();
    }

    /** Returns a file whose first map key is a recursive struct, nested to the given depth. */
    static byte[] nested(int depth) {
        Out value = new Out().signed(GROUPS).unsigned(0, 1);
        IntStream.range(0, depth).forEach(level -> value.unsigned(1));
        return new Out()
                .bytes(map(GROUPS, GROUP, GROUP))
                .bytes(struct(GROUP, List.of("Labels", "Metrics"), GROUP, GROUP))
                .bytes(value.toByteArray())
                .toByteArray();
    }

    private static byte[] time(long nanos) {
        return ByteBuffer.allocate(15)
                .put((byte) 1)
                .putLong(TimeUnit.NANOSECONDS.toSeconds(nanos) + 62_135_596_800L)
                .array();
    }

    private static byte[] map(int id, int key, int element) {
        return new Out()
                .signed(-id)
                .unsigned(4, 2)
                .signed(key)
                .unsigned(1)
                .signed(element)
                .unsigned(0, 0)
                .toByteArray();
    }

    private static byte[] struct(int id, List<String> names, int... types) {
        Out out = new Out().signed(-id).unsigned(3, 2, types.length);
        for (int i = 0; i < types.length; i++) {
            out.unsigned(1).text(names.get(i)).unsigned(1).signed(types[i]).unsigned(0);
        }
        return out.unsigned(0, 0).toByteArray();
    }

    private static final class Out extends ByteArrayOutputStream {
        Out unsigned(long... numbers) {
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

        Out signed(long number) {
            return unsigned(number < 0 ? ~number << 1 | 1 : number << 1);
        }

        Out bytes(byte[] bytes) {
            unsigned(bytes.length).writeBytes(bytes);
            return this;
        }

        Out text(String text) {
            return bytes(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
