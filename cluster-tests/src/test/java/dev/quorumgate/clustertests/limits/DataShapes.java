package dev.quorumgate.clustertests.limits;

import com.google.gson.Gson;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates an endless sequence of pushes with new series. The seed selects the main data shape, such as many small
 * groups, and consecutive seeds select different shapes. A tenth of the requests have a random shape.
 *
 * <p>Each request fits into a 96 MiB heap. The node must run with {@link #UTF8_NAMES_FLAG}. Not thread-safe.
 */
public final class DataShapes {
    static final String UTF8_NAMES_FLAG = "--push.enable-utf8-names";

    private static final String PROTOBUF =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
    private static final List<Shape> SHAPES = List.of(Shape.values());
    private static final int GROUPS_PER_REQUEST = 200;

    /** The kind of data that a request adds. */
    enum Shape {
        SMALL_GROUPS,
        HUGE_GROUPS,
        /** Each group has a job of its own, and a single series. */
        MANY_JOBS,
        /** A few groups get very many families, whose names no other group has. */
        MANY_NAMES,
        MIXED_LABEL_SETS,
        /** Label names that collide when they are escaped for scrapers without UTF-8 support. */
        DOTTED_NAMES,
        NATIVE_HISTOGRAMS,
        /** Single series with very many buckets, classic or native. */
        LONG_HISTOGRAMS
    }

    private final Random random;
    private final Shape mainShape;
    private final Map<String, Long> seriesByJob = new TreeMap<>();
    private int requests;
    private long series;

    DataShapes(long seed) {
        this.random = new Random(seed);
        this.mainShape = SHAPES.get(Math.floorMod(seed, SHAPES.size()));
    }

    Shape mainShape() {
        return mainShape;
    }

    /** Returns the number of acknowledged series. A histogram counts as one. */
    long seriesCount() {
        return series;
    }

    /**
     * Returns the job of the acknowledged group with the most series, among groups whose only grouping label is
     * {@code job}.
     */
    String jobOfLargestGroup() {
        return seriesByJob.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    /** Sends the next push request. The first request always creates a huge group. */
    Response pushNext(Gateway gateway) throws IOException, InterruptedException {
        int id = requests++;
        Shape shape = random.nextInt(10) == 0 ? SHAPES.get(random.nextInt(SHAPES.size())) : mainShape;
        int size = 4000 + random.nextInt(8000);
        return switch (id == 0 ? Shape.HUGE_GROUPS : shape) {
            case SMALL_GROUPS ->
                pushGroups(gateway, 10, i -> Map.of("job", "small" + i % 50, "instance", "host-" + id + "-" + i));
            case MANY_JOBS -> pushGroups(gateway, 1, i -> Map.of("job", "job-" + id + "-" + i));
            case MIXED_LABEL_SETS ->
                pushGroups(gateway, 1 + random.nextInt(20), i -> randomGroupingLabels(id + "-" + i));
            case HUGE_GROUPS ->
                pushText(
                        gateway,
                        "huge" + id,
                        size,
                        "# TYPE requests_total counter\n"
                                + joinLines(
                                        size,
                                        i -> "requests_total{path=\"/p/" + id + "/" + i + "\",code=\"200\"} " + i));
            case MANY_NAMES ->
                pushText(gateway, "names" + id / 45, 1000, joinLines(1000, i -> "name_" + id + "_" + i + " " + i));
            case DOTTED_NAMES ->
                pushText(
                        gateway,
                        "dotted" + id,
                        size,
                        joinLines(
                                size,
                                i -> "{\"http.requests\",\"url" + ".-_".charAt(i % 3) + "path\"=\"/" + i / 2 + "\"} "
                                        + i));
            case NATIVE_HISTOGRAMS -> pushNative(gateway, "native" + id, 1000, 20 + random.nextInt(200));
            case LONG_HISTOGRAMS ->
                random.nextBoolean()
                        ? pushNative(gateway, "long" + id, 1, 20 * size)
                        : pushText(
                                gateway,
                                "long" + id,
                                1,
                                "# TYPE size histogram\n"
                                        + joinLines(2 * size, i -> "size_bucket{le=\"" + i + "\"} " + i)
                                        + "size_sum 1\nsize_count " + 2 * size + "\n");
        };
    }

    private Map<String, String> randomGroupingLabels(String id) {
        Map<String, String> labels = new TreeMap<>(Map.of("job", "mixed", "run", id));
        for (String name : List.of("instance", "zone", "repo", "stage")) {
            if (random.nextBoolean()) {
                labels.put(name, name + random.nextInt(100));
            }
        }
        return labels;
    }

    private Response pushGroups(Gateway gateway, int families, IntFunction<Map<String, String>> labels)
            throws IOException, InterruptedException {
        List<Map<String, Object>> pushes = new ArrayList<>();
        for (int i = 0; i < GROUPS_PER_REQUEST; i++) {
            String body = joinLines(families, family -> "batch_metric_" + family + " " + random.nextInt(1_000_000));
            pushes.add(Map.of("labels", labels.apply(i), "method", "PUT", "body", body));
        }
        Response response =
                gateway.post("/api/v2/push", "application/json", new Gson().toJson(Map.of("pushes", pushes)));
        series += response.status() == 200 ? (long) GROUPS_PER_REQUEST * families : 0;
        return response;
    }

    private Response pushText(Gateway gateway, String job, int count, String body)
            throws IOException, InterruptedException {
        return countIfAcknowledged(gateway.pushAdd("/job/" + job, body), job, count);
    }

    private Response pushNative(Gateway gateway, String job, int count, int buckets)
            throws IOException, InterruptedException {
        return countIfAcknowledged(pushNativeHistograms(gateway, "/job/" + job, count, buckets), job, count);
    }

    public static Response pushNativeHistograms(Gateway gateway, String group, int count, int buckets)
            throws IOException, InterruptedException {
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSchema(8)
                .setSampleCount(buckets)
                .setSampleSum(buckets)
                .addPositiveSpan(BucketSpan.newBuilder().setLength(buckets));
        IntStream.range(0, buckets).forEach(i -> histogram.addPositiveDelta(i == 0 ? 1 : 0));
        MetricFamily.Builder family =
                MetricFamily.newBuilder().setName("latency_seconds").setType(MetricType.HISTOGRAM);
        for (int i = 0; i < count; i++) {
            family.addMetric(Metric.newBuilder()
                    .addLabel(LabelPair.newBuilder().setName("route").setValue("/r/" + i))
                    .setHistogram(histogram));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        family.build().writeDelimitedTo(body);
        return gateway.push(group, PROTOBUF, body.toByteArray());
    }

    private Response countIfAcknowledged(Response response, String job, long count) {
        if (response.status() == 200) {
            series += count;
            seriesByJob.merge(job, count, Long::sum);
        }
        return response;
    }

    private static String joinLines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
    }
}
