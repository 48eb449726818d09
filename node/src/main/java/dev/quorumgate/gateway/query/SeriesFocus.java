package dev.quorumgate.gateway.query;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Selects what a group's page shows first if not all series fit. Its parameters have names that no grouping label can
 * have.
 *
 * @param words the lowercase words of a search; metrics and series that contain more of them come first
 * @param metric the only metric to show, or an empty string
 * @param offset the number of that metric's series to skip
 */
public record SeriesFocus(List<String> words, String metric, int offset) {
    private static final String WORDS = "__search";
    private static final String METRIC = "__metric";
    private static final String OFFSET = "__offset";
    private static final int WORDS_MAX = 10;

    public static final Set<String> PARAMETERS = Set.of(WORDS, METRIC, OFFSET);
    public static final SeriesFocus NONE = new SeriesFocus(List.of(), "", 0);

    /** Reads the parameters of a group's page. Words that occur in its key say nothing about its series. */
    public static SeriesFocus of(UnaryOperator<String> parameters, GroupingKey key) {
        String metric = parameters.apply(METRIC);
        Integer offset = Ints.tryParse(parameters.apply(OFFSET));
        return new SeriesFocus(
                Splitter.on(' ')
                        .omitEmptyStrings()
                        .splitToStream(parameters.apply(WORDS).toLowerCase(Locale.ROOT))
                        .limit(WORDS_MAX)
                        .filter(word -> !occursIn(word, key.labels()))
                        .toList(),
                metric,
                metric.isEmpty() || offset == null ? 0 : Math.max(0, offset));
    }

    /** Returns the names and values of the parameters in turn. A default is an empty string. */
    public String[] toParameters() {
        return new String[] {
            WORDS, String.join(" ", words), METRIC, metric, OFFSET, offset == 0 ? "" : Integer.toString(offset)
        };
    }

    /** Returns the number of words in the name or the labels of each series. */
    public int[] rankSeries(MetricFamily family) {
        int[] ranks = new int[family.metricCount()];
        String name = family.name().toLowerCase(Locale.ROOT);
        MetricCursor series = family.cursor();
        for (int i = 0; !words.isEmpty() && series.nextMetric(); i++) {
            List<Label> labels = series.labels();
            ranks[i] = (int) words.stream()
                    .filter(word -> name.contains(word) || occursIn(word, labels))
                    .count();
        }
        return ranks;
    }

    public int rank(MetricFamily family) {
        return words.isEmpty() ? 0 : IntStream.of(rankSeries(family)).max().orElse(0);
    }

    private static boolean occursIn(String word, List<Label> labels) {
        return labels.stream()
                .anyMatch(label -> label.value().toLowerCase(Locale.ROOT).contains(word));
    }
}
