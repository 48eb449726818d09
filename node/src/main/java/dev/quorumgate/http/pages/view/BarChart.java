package dev.quorumgate.http.pages.view;

import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An SVG bar chart of histogram buckets. All bars have the same width, and their height shows the observation count.
 *
 * <p>Bars use SVG attributes, because the content security policy forbids inline styles.
 *
 * @param width the chart width in SVG units
 * @param firstLabel the axis label of the first bar, or an empty string if the chart is too narrow
 * @param lastLabel the axis label of the last bar, or an empty string if the chart is too narrow
 * @param description the description for screen readers
 */
public record BarChart(int width, int height, List<Bar> bars, String firstLabel, String lastLabel, String description) {
    private static final int HEIGHT = 56;
    private static final int LABEL_HEIGHT = 14;
    private static final int LABELED_WIDTH_MIN = 160;
    private static final int CHARACTER_WIDTH = 7;
    private static final int WIDTH_MAX = 480;
    private static final int BARS_MAX = 160;
    private static final int BAR_WIDTH_MIN = 3;
    private static final int BAR_WIDTH_MAX = 28;

    /** The SVG attributes of one bar. {@code title} is a tooltip with the bucket's bounds and count. */
    public record Bar(String x, String y, String width, String height, String title) {}

    /**
     * Builds the chart of a histogram that has at least one bucket. If there are too many buckets, adjacent buckets
     * share a bar.
     */
    static BarChart of(StoredDistribution histogram, int bucketCount) {
        List<Bucket> barBuckets = Bucket.mergeAdjacent(histogram, (bucketCount + BARS_MAX - 1) / BARS_MAX);
        int step = Math.max(BAR_WIDTH_MIN, Math.min(BAR_WIDTH_MAX, WIDTH_MAX / barBuckets.size()));
        double max = barBuckets.stream().mapToDouble(Bucket::count).max().orElse(0);
        List<Bar> bars = new ArrayList<>();
        for (int i = 0; i < barBuckets.size(); i++) {
            Bucket bucket = barBuckets.get(i);
            double fraction = max > 0 && bucket.count() > 0 ? bucket.count() / max : 0;
            // Keep every non-empty bucket visible.
            double height = fraction == 0 ? 0 : Math.max(1, fraction * HEIGHT);
            bars.add(new Bar(
                    Integer.toString(i * step),
                    formatDecimal(HEIGHT - height),
                    Integer.toString(step - 1),
                    formatDecimal(height),
                    bucket.formatBounds() + ": " + DisplayFormat.formatValue(bucket.count())));
        }
        int width = barBuckets.size() * step;
        String firstLabel = barBuckets.get(0).formatBounds();
        String lastLabel = barBuckets.get(barBuckets.size() - 1).formatBounds();
        boolean hasLabels =
                width >= Math.max(LABELED_WIDTH_MIN, (firstLabel.length() + lastLabel.length()) * CHARACTER_WIDTH);
        return new BarChart(
                width,
                hasLabels ? HEIGHT + LABEL_HEIGHT : HEIGHT,
                bars,
                hasLabels ? firstLabel : "",
                hasLabels ? lastLabel : "",
                describeBuckets(barBuckets));
    }

    private static String describeBuckets(List<Bucket> buckets) {
        Bucket highest = buckets.get(0);
        for (Bucket bucket : buckets) {
            highest = bucket.count() > highest.count() ? bucket : highest;
        }
        return "Histogram of " + DisplayFormat.formatCount(buckets.size(), "bucket") + "; most observations, "
                + DisplayFormat.formatValue(highest.count()) + ", are in " + highest.formatBounds();
    }

    /**
     * Formats the magnitude of {@code value} as a percentage of {@code max}, capped at 100. Returns "0" if the ratio
     * is undefined.
     */
    static String formatPercent(double value, double max) {
        return Double.isFinite(value) && Double.isFinite(max) && max > 0
                ? formatDecimal(Math.min(100, 100 * Math.abs(value) / max))
                : "0";
    }

    private static String formatDecimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }
}
