package dev.quorumgate.http.pages.view;

import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An SVG bar chart of histogram buckets. All bars have the same width, and their height shows the observation count.
 *
 * @param width the chart width in SVG units
 * @param first the axis label of the first bar, or an empty string if the chart is too narrow
 * @param last the axis label of the last bar, or an empty string if the chart is too narrow
 * @param text the description for screen readers
 */
public record BarChart(int width, int height, List<Bar> bars, String first, String last, String text) {
    private static final int HEIGHT = 56;
    private static final int NAMES_HEIGHT = 14;
    private static final int NAMED_WIDTH_MIN = 160;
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
    static BarChart of(StoredDistribution histogram, int buckets) {
        List<Bucket> drawn = Bucket.merged(histogram, (buckets + BARS_MAX - 1) / BARS_MAX);
        int step = Math.max(BAR_WIDTH_MIN, Math.min(BAR_WIDTH_MAX, WIDTH_MAX / drawn.size()));
        double most = drawn.stream().mapToDouble(Bucket::count).max().orElse(0);
        List<Bar> bars = new ArrayList<>();
        for (int i = 0; i < drawn.size(); i++) {
            Bucket bucket = drawn.get(i);
            double share = most > 0 && bucket.count() > 0 ? bucket.count() / most : 0;
            // Keep every non-empty bucket visible.
            double height = share == 0 ? 0 : Math.max(1, share * HEIGHT);
            bars.add(new Bar(
                    Integer.toString(i * step),
                    decimal(HEIGHT - height),
                    Integer.toString(step - 1),
                    decimal(height),
                    bucket.bounds() + ": " + DisplayFormat.value(bucket.count())));
        }
        int width = drawn.size() * step;
        boolean named = width >= NAMED_WIDTH_MIN;
        return new BarChart(
                width,
                named ? HEIGHT + NAMES_HEIGHT : HEIGHT,
                bars,
                named ? drawn.get(0).bounds() : "",
                named ? drawn.get(drawn.size() - 1).bounds() : "",
                text(drawn));
    }

    private static String text(List<Bucket> buckets) {
        Bucket highest = buckets.get(0);
        for (Bucket bucket : buckets) {
            highest = bucket.count() > highest.count() ? bucket : highest;
        }
        return "Histogram of " + DisplayFormat.count(buckets.size(), "bucket") + "; most observations, "
                + DisplayFormat.value(highest.count()) + ", are in " + highest.bounds();
    }

    /**
     * Formats the magnitude of {@code value} as a percentage of {@code most}, capped at 100. Returns "0" if the ratio
     * is undefined.
     */
    static String percent(double value, double most) {
        return Double.isFinite(value) && Double.isFinite(most) && most > 0
                ? decimal(Math.min(100, 100 * Math.abs(value) / most))
                : "0";
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }
}
