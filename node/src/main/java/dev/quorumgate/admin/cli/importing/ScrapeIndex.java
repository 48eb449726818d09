package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.state.command.ReservedFamilies;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An index of the series in a Pushgateway's protobuf scrape. For most series, the index records only that they exist.
 * It stores a series in full if the series has details that the query API omits, such as exemplars. Not thread-safe.
 */
final class ScrapeIndex {
    /** Returns an empty index, for use when the scrape failed. */
    static ScrapeIndex empty() {
        return new ScrapeIndex();
    }

    private record Series(String family, List<Label> labels) {}

    /**
     * The scraped series not yet seen in the query API. Maps the hash of a series' family name and labels to the family
     * name.
     */
    private final Map<Long, String> unseen = new HashMap<>();

    private final Map<Series, Metric> detailedMetrics = new HashMap<>();
    private final Map<String, String> units = new HashMap<>();

    private ScrapeIndex() {}

    /**
     * Builds an index from a scrape response.
     *
     * @throws IOException if reading fails or the response is not in protobuf format
     */
    static ScrapeIndex read(InputStream in) throws IOException {
        ScrapeIndex index = new ScrapeIndex();
        for (MetricFamily family = MetricFamily.parseDelimitedFrom(in);
                family != null;
                family = MetricFamily.parseDelimitedFrom(in)) {
            if (!ReservedFamilies.isSetByGateway(family.getName())) {
                index.add(family);
            }
        }
        return index;
    }

    /** Marks a series as seen in the query API, and returns whether the scrape also contains the series. */
    boolean markSeen(String family, List<Label> labels) {
        return unseen.remove(Label.seriesId(family, labels)) != null;
    }

    /** Returns the scraped series if it has details that the query API omits. */
    Optional<Metric> findDetailedMetric(String family, List<Label> labels) {
        return Optional.ofNullable(detailedMetrics.get(new Series(family, labels)));
    }

    Optional<String> findUnit(String family) {
        return Optional.ofNullable(units.get(family));
    }

    /** Counts, per family, the scraped series that were not seen in the query API. */
    Map<String, Long> countUnseenSeries() {
        Map<String, Long> counts = new TreeMap<>();
        unseen.values().forEach(family -> counts.merge(family, 1L, Long::sum));
        return counts;
    }

    private void add(MetricFamily family) {
        if (!family.getUnit().isEmpty()) {
            units.put(family.getName(), family.getUnit());
        }
        for (Metric metric : family.getMetricList()) {
            List<Label> labels = toSortedLabels(metric);
            // The Pushgateway's own series have no job label.
            if (labels.stream().noneMatch(label -> label.name().equals(GroupingKey.JOB))) {
                continue;
            }
            unseen.put(Label.seriesId(family.getName(), labels), family.getName());
            if (hasScrapeOnlyData(family.getType(), metric)) {
                detailedMetrics.put(new Series(family.getName(), labels), metric);
            }
        }
    }

    private static List<Label> toSortedLabels(Metric metric) {
        List<Label> labels = new ArrayList<>(metric.getLabelCount());
        for (LabelPair pair : metric.getLabelList()) {
            labels.add(new Label(pair.getName(), pair.getValue()));
        }
        labels.sort(Label.BY_NAME);
        return labels;
    }

    private static boolean hasScrapeOnlyData(MetricType type, Metric metric) {
        return type == MetricType.GAUGE_HISTOGRAM
                || metric.hasTimestampMs()
                || metric.getCounter().hasExemplar()
                || metric.getCounter().hasCreatedTimestamp()
                || metric.getSummary().hasCreatedTimestamp()
                || hasScrapeOnlyData(metric.getHistogram());
    }

    private static boolean hasScrapeOnlyData(Histogram histogram) {
        return histogram.hasCreatedTimestamp()
                || histogram.hasSchema()
                || histogram.hasZeroThreshold()
                || histogram.getPositiveSpanCount() > 0
                || histogram.getNegativeSpanCount() > 0
                || histogram.getExemplarsCount() > 0
                || histogram.getBucketList().stream().anyMatch(Bucket::hasExemplar);
    }
}
