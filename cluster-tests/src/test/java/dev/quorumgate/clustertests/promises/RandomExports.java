package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.random.Chance;
import dev.quorumgate.differential.wire.Request;
import java.util.concurrent.TimeUnit;

/**
 * Generates random OTLP/JSON exports for a job, with every metric type and both temporalities, from two simulated
 * processes.
 */
final class RandomExports {
    private final Chance chance;
    private final String job;
    private final long startNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());

    /** The number of exports generated so far, from which timestamps and cumulative values are derived. */
    private int sent;

    RandomExports(Chance chance, String job) {
        this.chance = chance;
        this.job = job;
    }

    Action next() {
        sent++;
        String resource = String.join(
                ",",
                attribute("service.name", job),
                attribute("service.instance.id", chance.of("p1", "p2")),
                attribute("host.name", "h1"));
        String body = "{'resourceMetrics':[{'resource':{'attributes':[%s]},'scopeMetrics':[{'metrics':[%s]}]}]}"
                .formatted(resource, metric());
        return new Action.Http(
                Kind.EXPORT,
                Request.post(
                        chance.of("/v1/metrics", "/api/v1/otlp/v1/metrics"),
                        body.replace("'", "\""),
                        "Content-Type: application/json"));
    }

    private String metric() {
        boolean isDelta = chance.oneIn(2);
        String temporality = "'aggregationTemporality':" + (isDelta ? 1 : 2) + ",";
        String kind = isDelta ? ".delta" : ".cumulative";
        String number = chance.of("'asInt':" + sent, "'asInt':'" + sent + "'", "'asDouble':" + sent + ".5");
        String totals = "'count':%d,'sum':%d,".formatted(sent + 1, 3 * sent);
        String buckets = "'bucketCounts':[%d,1]".formatted(sent);
        return switch (chance.below(7)) {
            case 0 -> metric("queue.size", "gauge", "", number);
            case 1 -> metric("open" + kind, "sum", temporality, number);
            case 2 -> metric("latency" + kind, "histogram", temporality, totals + buckets + ",'explicitBounds':[5]");
            case 3 ->
                metric(
                        "size" + kind,
                        "exponentialHistogram",
                        temporality,
                        totals + "'scale':" + chance.of("0", "3", "20") + ",'positive':{'offset':1," + buckets + "}");
            case 4 -> metric("pause", "summary", "", totals + "'quantileValues':[{'quantile':0.5,'value':2}]");
            default ->
                metric(
                        chance.of("sent", "sent", "2xx-replies", "system.io") + kind,
                        "sum",
                        temporality + "'isMonotonic':true,",
                        number);
        };
    }

    private String metric(String name, String type, String settings, String values) {
        String unit = chance.oneIn(4) ? chance.of("ms", "s", "By", "1", "{row}", "By/s", "%") : "";
        String attributes = chance.oneIn(4)
                ? attribute(chance.of("http.method", "session", "1st", "job", "instance"), chance.of("a", "é", ""))
                : "";
        String point = "'attributes':[%s],'startTimeUnixNano':'%d','timeUnixNano':'%d',%s"
                .formatted(attributes, startNanos, startNanos + sent * 1_000_001L, values);
        return "{'name':'%s','unit':'%s','description':'Text.','%s':{%s'dataPoints':[{%s}]}}"
                .formatted(name, unit, type, settings, point);
    }

    private static String attribute(String key, String value) {
        return "{'key':'%s','value':{'stringValue':'%s'}}".formatted(key, value);
    }
}
