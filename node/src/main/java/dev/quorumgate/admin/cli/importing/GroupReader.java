package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.importing.ImportWarnings.Loss;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.state.command.ReservedFamilies;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Builds groups from the Pushgateway's query API, and fills in missing details from a scrape. The API response is a
 * consistent snapshot, so no group mixes old and new values. The scrape is taken at a different time, so it is used
 * only for series whose state is the same in both. Not thread-safe.
 */
final class GroupReader {
    private static final String LABELS = "labels";

    private final ScrapeIndex scrape;
    private final Predicate<GroupingKey> selector;
    private final ImportWarnings losses;
    private final boolean isScraped;

    GroupReader(ScrapeIndex scrape, Predicate<GroupingKey> selector, boolean isScraped, ImportWarnings losses) {
        this.scrape = scrape;
        this.selector = selector;
        this.isScraped = isScraped;
        this.losses = losses;
    }

    /**
     * Parses one element of the query API's {@code data} array. Returns empty if the group is not selected or cannot be
     * imported.
     */
    Optional<PushgatewayGroup> read(Object element) throws SourceException {
        if (!(element instanceof Map<?, ?> source)) {
            throw new SourceException("its query API has a group that is not a JSON object");
        }
        try {
            Map<?, ?> labels = JsonTrees.map(source, LABELS);
            return isFamily(labels) ? withoutLabels(source) : read(GroupingKey.of(ApiMetric.labels(labels)), source);
        } catch (IllegalArgumentException e) {
            throw new SourceException("its query API has an invalid group: " + e.getMessage());
        }
    }

    /**
     * Skips a group whose grouping key is hidden by a family named {@code labels}. Marks the group's series as seen, so
     * that they are not also reported as found only in the scrape.
     */
    private Optional<PushgatewayGroup> withoutLabels(Map<?, ?> source) throws SourceException {
        losses.add(Loss.HIDDEN_LABELS, "families " + source.keySet());
        for (Map.Entry<?, ?> each : source.entrySet()) {
            if (each.getValue() instanceof Map<?, ?> family && isFamily(family)) {
                for (ApiMetric metric : metrics(family)) {
                    scrape.see(String.valueOf(each.getKey()), metric.labels());
                }
            }
        }
        return Optional.empty();
    }

    private Optional<PushgatewayGroup> read(GroupingKey key, Map<?, ?> source) throws SourceException {
        String group = Label.format(key.labels());
        boolean isChosen = selector.test(key);
        List<MetricFamily> families = new ArrayList<>();
        for (Map.Entry<?, ?> each : source.entrySet()) {
            String name = String.valueOf(each.getKey());
            if (each.getValue() instanceof Map<?, ?> family
                    && isFamily(family)
                    && !ReservedFamilies.isSetByGateway(name)) {
                ImportWarnings counted = isChosen ? losses : new ImportWarnings();
                family(name, family, group, counted).ifPresent(families::add);
            }
        }
        if (!isChosen) {
            return Optional.empty();
        }
        return Optional.of(new PushgatewayGroup(
                        key,
                        families,
                        nanos(source, TimeFamilies.PUSH_TIME.name()),
                        nanos(source, TimeFamilies.FAILURE_TIME.name())))
                .filter(losses::admits);
    }

    private Optional<MetricFamily> family(String name, Map<?, ?> source, String group, ImportWarnings counted)
            throws SourceException {
        MetricFamily.Builder family = MetricFamily.newBuilder().setName(name).setType(type(source));
        if (source.get("help") instanceof String help) {
            family.setHelp(help);
        }
        scrape.unit(name).ifPresent(family::setUnit);
        String place = name + " of " + group;
        List<ApiMetric> metrics = metrics(source);
        for (ApiMetric metric : metrics) {
            if (!scrape.see(name, metric.labels()) && isScraped) {
                counted.add(Loss.ONLY_TOLD, place);
            }
            Optional<Metric> whole = metric(name, metric, place, counted);
            whole.ifPresentOrElse(family::addMetric, () -> counted.add(Loss.HISTOGRAMS, place));
        }
        if (metrics.isEmpty()) {
            counted.add(Loss.EMPTY_FAMILIES, place);
        }
        return family.getMetricCount() == 0 ? Optional.empty() : Optional.of(family.build());
    }

    private Optional<Metric> metric(String family, ApiMetric source, String place, ImportWarnings counted)
            throws SourceException {
        Optional<Metric> scraped = scrape.fuller(family, source.labels());
        if (scraped.isEmpty() || !source.isSameStateAs(scraped.get())) {
            return source.metric();
        }
        if (scraped.get().hasTimestampMs()) {
            counted.add(Loss.TIMESTAMPS, place);
        }
        return Optional.of(scraped.get().toBuilder().clearTimestampMs().build());
    }

    private static List<ApiMetric> metrics(Map<?, ?> family) throws SourceException {
        List<ApiMetric> metrics = new ArrayList<>();
        MetricType type = type(family);
        for (Object each : family.get("metrics") instanceof List<?> list ? list : List.of()) {
            if (!(each instanceof Map<?, ?> metric)) {
                throw new SourceException("its query API has a metric that is not a JSON object");
            }
            metrics.add(ApiMetric.of(type, metric));
        }
        return metrics;
    }

    private static MetricType type(Map<?, ?> family) throws SourceException {
        String type = JsonTrees.string(family, "type");
        try {
            return MetricType.valueOf(type);
        } catch (IllegalArgumentException e) {
            throw new SourceException("its query API has the unknown metric type \"" + type + "\"");
        }
    }

    /**
     * Returns whether a JSON object is a metric family rather than a set of grouping labels, whose values are all
     * strings.
     */
    private static boolean isFamily(Map<?, ?> source) {
        return source.containsKey("time_stamp")
                && source.containsKey("type")
                && source.containsKey("metrics")
                && (source.get("metrics") instanceof List || "null".equals(source.get("metrics")));
    }

    /**
     * Reads a timestamp gauge such as {@code push_time_seconds}, and converts it to nanoseconds. Returns 0 if the gauge
     * is missing.
     */
    private static long nanos(Map<?, ?> source, String family) throws SourceException {
        if (source.get(family) instanceof Map<?, ?> gauge
                && gauge.get("metrics") instanceof List<?> metrics
                && !metrics.isEmpty()
                && metrics.get(0) instanceof Map<?, ?> metric) {
            String seconds = JsonTrees.string(metric, "value");
            try {
                return PushgatewayGroup.nanosOf(Double.parseDouble(seconds));
            } catch (NumberFormatException e) {
                throw new SourceException("its query API has a " + family + " that is not a timestamp: " + seconds);
            }
        }
        return 0;
    }
}
