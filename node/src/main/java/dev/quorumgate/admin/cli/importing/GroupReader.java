package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.importing.ImportWarnings.LossKind;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.command.ReservedFamilies;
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
    private final ImportWarnings warnings;
    private final boolean hasScrape;

    GroupReader(ScrapeIndex scrape, Predicate<GroupingKey> selector, boolean hasScrape, ImportWarnings warnings) {
        this.scrape = scrape;
        this.selector = selector;
        this.hasScrape = hasScrape;
        this.warnings = warnings;
    }

    /**
     * Parses one element of the query API's {@code data} array. Returns empty if the group is not selected or cannot be
     * imported.
     */
    Optional<PushgatewayGroup> read(Object element) throws SourceException {
        if (!(element instanceof Map<?, ?> json)) {
            throw new SourceException("its query API has a group that is not a JSON object");
        }
        try {
            Map<?, ?> labels = QueryApiJson.requireObject(json, LABELS);
            return isFamily(labels)
                    ? skipGroupWithHiddenKey(json)
                    : read(GroupingKey.of(ApiMetric.parseLabels(labels)), json);
        } catch (IllegalArgumentException e) {
            throw new SourceException("its query API has an invalid group: " + e.getMessage());
        }
    }

    /**
     * Skips a group whose grouping key is hidden by a family named {@code labels}. Marks the group's series as seen, so
     * that they are not also reported as found only in the scrape.
     */
    private Optional<PushgatewayGroup> skipGroupWithHiddenKey(Map<?, ?> json) throws SourceException {
        boolean isSelected = true;
        for (Map.Entry<?, ?> entry : json.entrySet()) {
            if (entry.getValue() instanceof Map<?, ?> family && isFamily(family)) {
                for (ApiMetric metric : parseMetrics(family)) {
                    scrape.markSeen(String.valueOf(entry.getKey()), metric.labels());
                    // The push time gauge carries the grouping labels.
                    if (PushTimeGauges.PUSH_TIME.name().equals(entry.getKey())) {
                        isSelected = metric.labels().isEmpty() || selector.test(GroupingKey.of(metric.labels()));
                    }
                }
            }
        }
        if (isSelected) {
            warnings.add(LossKind.HIDDEN_LABELS, "families " + json.keySet());
        }
        return Optional.empty();
    }

    private Optional<PushgatewayGroup> read(GroupingKey key, Map<?, ?> json) throws SourceException {
        String group = Label.format(key.labels());
        boolean isSelected = selector.test(key);
        long omittedBefore = warnings.count(LossKind.HISTOGRAMS);
        List<MetricFamily> families = new ArrayList<>();
        for (Map.Entry<?, ?> entry : json.entrySet()) {
            String name = String.valueOf(entry.getKey());
            if (entry.getValue() instanceof Map<?, ?> family
                    && isFamily(family)
                    && !ReservedFamilies.isSetByGateway(name)) {
                ImportWarnings groupWarnings = isSelected ? warnings : new ImportWarnings();
                parseFamily(name, family, group, groupWarnings).ifPresent(families::add);
            }
        }
        if (!isSelected) {
            return Optional.empty();
        }
        if (warnings.count(LossKind.HISTOGRAMS) > omittedBefore) {
            warnings.markIncomplete(key);
        }
        return Optional.of(new PushgatewayGroup(
                        key,
                        families,
                        readTimestampNanos(json, PushTimeGauges.PUSH_TIME.name()),
                        readTimestampNanos(json, PushTimeGauges.FAILURE_TIME.name())))
                .filter(warnings::checkImportable);
    }

    private Optional<MetricFamily> parseFamily(String name, Map<?, ?> json, String group, ImportWarnings groupWarnings)
            throws SourceException {
        MetricFamily.Builder family = MetricFamily.newBuilder().setName(name).setType(parseType(json));
        if (json.get("help") instanceof String help) {
            family.setHelp(help);
        }
        scrape.findUnit(name).ifPresent(family::setUnit);
        String location = name + " of " + group;
        List<ApiMetric> metrics = parseMetrics(json);
        for (ApiMetric metric : metrics) {
            if (!scrape.markSeen(name, metric.labels()) && hasScrape) {
                groupWarnings.add(LossKind.ONLY_TOLD, location);
            }
            Optional<Metric> merged = mergeWithScrape(name, metric, location, groupWarnings);
            merged.ifPresentOrElse(family::addMetric, () -> groupWarnings.add(LossKind.HISTOGRAMS, location));
        }
        if (metrics.isEmpty()) {
            groupWarnings.add(LossKind.EMPTY_FAMILIES, location);
        }
        return family.getMetricCount() == 0 ? Optional.empty() : Optional.of(family.build());
    }

    private Optional<Metric> mergeWithScrape(
            String family, ApiMetric apiMetric, String location, ImportWarnings groupWarnings) throws SourceException {
        Optional<Metric> scraped = scrape.findDetailedMetric(family, apiMetric.labels());
        if (scraped.isEmpty() || !apiMetric.isSameStateAs(scraped.get())) {
            return apiMetric.toProto();
        }
        if (scraped.get().hasTimestampMs()) {
            groupWarnings.add(LossKind.TIMESTAMPS, location);
        }
        return Optional.of(scraped.get().toBuilder().clearTimestampMs().build());
    }

    private static List<ApiMetric> parseMetrics(Map<?, ?> family) throws SourceException {
        List<ApiMetric> metrics = new ArrayList<>();
        MetricType type = parseType(family);
        for (Object element : family.get("metrics") instanceof List<?> list ? list : List.of()) {
            if (!(element instanceof Map<?, ?> metric)) {
                throw new SourceException("its query API has a metric that is not a JSON object");
            }
            metrics.add(ApiMetric.of(type, metric));
        }
        return metrics;
    }

    private static MetricType parseType(Map<?, ?> family) throws SourceException {
        String type = QueryApiJson.requireString(family, "type");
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
    private static boolean isFamily(Map<?, ?> json) {
        return json.containsKey("time_stamp")
                && json.containsKey("type")
                && json.containsKey("metrics")
                && (json.get("metrics") instanceof List || "null".equals(json.get("metrics")));
    }

    /**
     * Reads a timestamp gauge such as {@code push_time_seconds}, and converts it to nanoseconds. Returns 0 if the gauge
     * is missing.
     */
    private static long readTimestampNanos(Map<?, ?> json, String family) throws SourceException {
        if (json.get(family) instanceof Map<?, ?> gauge
                && gauge.get("metrics") instanceof List<?> metrics
                && !metrics.isEmpty()
                && metrics.get(0) instanceof Map<?, ?> metric) {
            String seconds = QueryApiJson.requireString(metric, "value");
            try {
                return PushgatewayGroup.secondsToNanos(Double.parseDouble(seconds));
            } catch (NumberFormatException e) {
                throw new SourceException("its query API has a " + family + " that is not a timestamp: " + seconds);
            }
        }
        return 0;
    }
}
