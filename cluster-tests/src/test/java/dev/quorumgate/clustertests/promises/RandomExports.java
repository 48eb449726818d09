package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.SeededRandom;
import dev.quorumgate.differential.wire.Request;
import java.util.concurrent.TimeUnit;

/**
 * Generates random OTLP/JSON exports for a job, with every metric type and both temporalities, from two simulated
 * processes.
 */
final class RandomExports {
    private final SeededRandom random;
    private final String job;
    private final long startNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());

    /** The number of exports generated so far, from which timestamps and cumulative values are derived. */
    private int exportCount;

    RandomExports(SeededRandom random, String job) {
        this.random = random;
        this.job = job;
    }

    Action next() {
        exportCount++;
        String resource = String.join(
                ",",
                attributeJson("service.name", job),
                attributeJson("service.instance.id", random.pick("p1", "p2")),
                attributeJson("host.name", "h1"));
        String body = "{'resourceMetrics':[{'resource':{'attributes':[%s]},'scopeMetrics':[{'metrics':[%s]}]}]}"
                .formatted(resource, randomMetric());
        return new Action.Http(
                ActionKind.EXPORT,
                Request.post(
                        random.pick("/v1/metrics", "/api/v1/otlp/v1/metrics"),
                        body.replace("'", "\""),
                        "Content-Type: application/json"));
    }

    private String randomMetric() {
        boolean isDelta = random.oneIn(2);
        String temporality = "'aggregationTemporality':" + (isDelta ? 1 : 2) + ",";
        String kind = isDelta ? ".delta" : ".cumulative";
        String number = random.pick(
                "'asInt':" + exportCount, "'asInt':'" + exportCount + "'", "'asDouble':" + exportCount + ".5");
        String totals = "'count':%d,'sum':%d,".formatted(exportCount + 1, 3 * exportCount);
        String buckets = "'bucketCounts':[%d,1]".formatted(exportCount);
        return switch (random.nextInt(7)) {
            case 0 -> metricJson("queue.size", "gauge", "", number);
            case 1 -> metricJson("open" + kind, "sum", temporality, number);
            case 2 ->
                metricJson("latency" + kind, "histogram", temporality, totals + buckets + ",'explicitBounds':[5]");
            case 3 ->
                metricJson(
                        "size" + kind,
                        "exponentialHistogram",
                        temporality,
                        totals + "'scale':" + random.pick("0", "3", "20") + ",'positive':{'offset':1," + buckets + "}");
            case 4 -> metricJson("pause", "summary", "", totals + "'quantileValues':[{'quantile':0.5,'value':2}]");
            default ->
                metricJson(
                        random.pick("sent", "sent", "2xx-replies", "system.io") + kind,
                        "sum",
                        temporality + "'isMonotonic':true,",
                        number);
        };
    }

    private String metricJson(String name, String type, String settings, String values) {
        String unit = random.oneIn(4) ? random.pick("ms", "s", "By", "1", "{row}", "By/s", "%") : "";
        String attributes = random.oneIn(4)
                ? attributeJson(
                        random.pick("http.method", "session", "1st", "job", "instance"), random.pick("a", "é", ""))
                : "";
        String point = "'attributes':[%s],'startTimeUnixNano':'%d','timeUnixNano':'%d',%s"
                .formatted(attributes, startNanos, startNanos + exportCount * 1_000_001L, values);
        return "{'name':'%s','unit':'%s','description':'Text.','%s':{%s'dataPoints':[{%s}]}}"
                .formatted(name, unit, type, settings, point);
    }

    private static String attributeJson(String key, String value) {
        return "{'key':'%s','value':{'stringValue':'%s'}}".formatted(key, value);
    }
}
