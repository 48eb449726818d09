package dev.quorumgate.metrics.parse.otlp;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.common.ThreadCost;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.ExportCommands;
import dev.quorumgate.state.command.PushPolicy;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: an OTLP export takes no memory that it has not been charged for, and only linear time. */
class OtlpCostTest {
    private static final int COUNT = 50_000;

    static Stream<Arguments> denseBodies() {
        Metric.Builder emptyPoints = Metric.newBuilder();
        emptyPoints
                .getHistogramBuilder()
                .addAllDataPoints(Collections.nCopies(COUNT, HistogramDataPoint.getDefaultInstance()));
        return Stream.of(
                arguments("nested groups", withUnknownFields(nestedGroups(50), COUNT / 50)),
                arguments("a known field with another wire type", withUnknownFields(varintField(1), COUNT)),
                arguments("empty points", ofProcess("a", emptyPoints).toByteArray()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("denseBodies")
    void rejectsDenseBodyBeforeDecodingIt(String name, byte[] body) throws Exception {
        ThreadCost cost = ThreadCost.of(
                () -> assertThatThrownBy(() -> parse(body, 1 << 20)).hasMessageContaining("bytes of memory"));

        assertThat(cost.allocatedBytes()).isLessThan(5L * body.length);
        assertThat(parse(body, 1 << 30)).hasSizeLessThan(2);
    }

    @Test
    void unknownFieldsOfNewerSenderCostNothingExtraAndIdentifyIt() throws Exception {
        Metric.Builder metric = counter("c", CUMULATIVE);
        for (int i = 0; i < 100; i++) {
            metric.getSumBuilder()
                    .addDataPoints(point(i, "http.route=/orders/" + i).setUnknownFields(varintField(99)));
        }
        ExportMetricsServiceRequest.Builder request = ofProcess("a", metric).toBuilder();
        var resource = request.getResourceMetricsBuilder(0).getResourceBuilder();
        resource.getAttributesBuilder(0).setUnknownFields(varintField(99));

        ExportedResource parsed = parse(request.build().toByteArray(), 0).get(0);

        assertThat(parsed.pointCount()).isEqualTo(100);
        assertThat(parsed.process().resourceHash())
                .isEqualTo(Hash64.of(resource.getAttributes(0).toByteArray())
                        + Hash64.of(resource.getAttributes(1).toByteArray()));
    }

    @Test
    void rejectsHugeExponentialHistogramBeforeConvertingIt() throws Exception {
        ExportMetricsServiceRequest huge = exportWithBuckets(500_000);

        assertThat(read(exportWithBuckets(60_000)).refused().reasons()).isEmpty();
        assertThat(read(huge).refused().toReason().text()).contains("use fewer buckets");
        assertThat(ThreadCost.of(() -> read(huge)).allocatedBytes()).isLessThan(48L * huge.getSerializedSize());
    }

    @ParameterizedTest(name = "monotonic: {0}")
    @ValueSource(booleans = {false, true})
    void timestampsWithOneHashCodeTakeLinearTime(boolean isMonotonic) throws Exception {
        Duration usual = timeToSplit(isMonotonic, i -> i);

        assertThat(timeToSplit(isMonotonic, i -> i << Integer.SIZE | i))
                .isLessThan(usual.multipliedBy(5).plusMillis(200));
    }

    private static Duration timeToSplit(boolean isMonotonic, LongUnaryOperator time) throws Exception {
        Metric.Builder metric = counter("c", CUMULATIVE);
        for (long i = 1; i <= 15_000; i++) {
            metric.getSumBuilder()
                    .setIsMonotonic(isMonotonic)
                    .addDataPoints(point(1, "").setTimeUnixNano(time.applyAsLong(i)));
        }
        ExportedResource resource = read(ofProcess("a", metric));
        return ThreadCost.of(() -> ExportCommands.splitIntoChunks(
                        GroupingKey.ofJob("etl"), resource.process(), resource.families(), PushPolicy.CHECKED))
                .cpuTime();
    }

    private static ExportMetricsServiceRequest exportWithBuckets(int count) {
        ExponentialHistogramDataPoint.Builder point =
                exponentialPoint(List.of()).setScale(8);
        point.getPositiveBuilder().setOffset(-count / 2).addAllBucketCounts(Collections.nCopies(count, 1L));
        return ofProcess("a", exponentialHistogram("h", CUMULATIVE, point));
    }

    private static List<ExportedResource> parse(byte[] body, long extraBytesMax) throws MalformedPushException {
        try (MemoryBudget.Lease memory = new MemoryBudget(extraBytesMax, extraBytesMax).newLease()) {
            return OtlpEncoding.PROTOBUF.parseRequest(new ByteArrayInputStream(body), memory::acquire);
        }
    }

    private static byte[] withUnknownFields(UnknownFieldSet fields, int count) {
        return ByteString.copyFrom(Collections.nCopies(count, fields.toByteString()))
                .toByteArray();
    }

    private static UnknownFieldSet varintField(int number) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
    }

    private static UnknownFieldSet nestedGroups(int depth) {
        return depth == 0
                ? UnknownFieldSet.getDefaultInstance()
                : UnknownFieldSet.newBuilder()
                        .addField(
                                15,
                                UnknownFieldSet.Field.newBuilder()
                                        .addGroup(nestedGroups(depth - 1))
                                        .build())
                        .build();
    }
}
