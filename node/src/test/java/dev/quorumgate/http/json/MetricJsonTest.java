package dev.quorumgate.http.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the JSON bucket order of histograms that have more buckets than the writer sorts or reverses in one pass. */
class MetricJsonTest {
    private static final int BUCKETS = 10_000;

    @Test
    void sortsClassicBucketsLexicographicallyByBound() throws IOException {
        Histogram.Builder histogram = Histogram.newBuilder();
        IntStream.range(0, BUCKETS)
                .forEach(i -> histogram.addBucket(Bucket.newBuilder().setUpperBound(i)));

        assertThat(findInJson("\"(\\d+)\":", histogram))
                .isEqualTo(IntStream.range(0, BUCKETS)
                        .mapToObj(Integer::toString)
                        .sorted()
                        .toList());
    }

    @Test
    void writesLowestNegativeBucketFirst() throws IOException {
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSchema(8)
                .addNegativeSpan(BucketSpan.newBuilder().setLength(BUCKETS))
                .addAllNegativeDelta(Collections.nCopies(BUCKETS, 1L));

        assertThat(findInJson("\"(\\d+)\"]", histogram))
                .isEqualTo(IntStream.range(0, BUCKETS)
                        .mapToObj(i -> Integer.toString(BUCKETS - i))
                        .toList());
    }

    private static List<String> findInJson(String pattern, Histogram.Builder histogram) throws IOException {
        MetricFamily family = new MetricFamily.Builder()
                .add(
                        List.of(),
                        Metric.newBuilder().setHistogram(histogram).build().toByteArray())
                .build(new FamilyMetadata("h", MetricType.HISTOGRAM, Optional.empty(), Optional.empty()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        JsonDocument.of(json -> MetricJson.writeSeriesArray(json, family)).writeTo(out);
        return Pattern.compile(pattern)
                .matcher(out.toString(StandardCharsets.UTF_8))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
