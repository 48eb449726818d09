package dev.quorumgate.metrics.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufTextEncoderTest {
    @ParameterizedTest(name = "compact: {0}")
    @ValueSource(booleans = {false, true})
    void largeHistogramOutputMatchesProtobufTextFormat(boolean isCompact) {
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSampleCount(3)
                .setSchema(2)
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                8000,
                                UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                        .build());
        for (int i = 0; i < 2000; i++) {
            histogram
                    .addBucket(Bucket.newBuilder().setUpperBound(i).setCumulativeCount(i))
                    .addPositiveDelta(-i)
                    .addNegativeCount(i * 1e5);
        }
        dev.quorumgate.proto.client.MetricFamily message = dev.quorumgate.proto.client.MetricFamily.newBuilder()
                .addMetric(Metric.newBuilder()
                        .addLabel(LabelPair.newBuilder().setName("a").setValue("ä\r\n"))
                        .setHistogram(histogram))
                .build();
        FamilyMetadata metadata = new FamilyMetadata("h", MetricType.HISTOGRAM, Optional.empty(), Optional.empty());
        ByteBuilder out = new ByteBuilder(16);

        new ProtobufTextEncoder(out, isCompact)
                .appendMetrics(MetricFamily.ofCanonical(metadata, message.toByteArray()), MetricType.HISTOGRAM);

        assertThat(new String(out.toByteArray(), StandardCharsets.UTF_8))
                .isEqualTo((isCompact ? " " : "")
                        + TextFormat.printer()
                                .escapingNonAscii(false)
                                .emittingSingleLine(isCompact)
                                .printToString(message));
    }
}
