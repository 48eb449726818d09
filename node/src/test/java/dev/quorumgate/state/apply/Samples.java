package dev.quorumgate.state.apply;

import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.gateway.scrape.GroupTextWriter;
import dev.quorumgate.gateway.scrape.Scrape;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Renders metrics in the text format, and parses the output into a map from series (name and labels) to value. */
final class Samples {
    private Samples() {}

    /** Returns the samples of a scrape of the given state. Fails the test if a series occurs twice. */
    static Map<String, Double> fromScrape(StateView view, ScrapeCache cache) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Scrape(view, List.of(), ExpositionFormat.negotiate(""), cache).write(Compression.IDENTITY, text);
        Map<String, Double> samples = new HashMap<>();
        forEachSample(text, (series, value) -> {
            if (samples.put(series, value) != null) {
                throw new AssertionError("the scrape has " + series + " twice");
            }
        });
        return samples;
    }

    /** Returns the samples of a family, summing the series that {@code relabel} maps to the same labels. */
    static Map<String, Double> of(MetricFamily family, UnaryOperator<String> relabel) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        GroupTextWriter.write(
                Group.empty(GroupingKey.ofJob("any"), 0)
                        .with(GroupFamilies.of(List.of(new GroupFamily(family, 0, 0, 0)))),
                text);
        Map<String, Double> samples = new HashMap<>();
        forEachSample(text, (series, value) -> samples.merge(relabel.apply(series), value, Double::sum));
        return samples;
    }

    private static void forEachSample(ByteArrayOutputStream text, BiConsumer<String, Double> action) {
        text.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    int space = line.lastIndexOf(' ');
                    action.accept(sortLabels(line.substring(0, space)), Double.valueOf(line.substring(space + 1)));
                });
    }

    /**
     * Sorts the labels of a series, because {@code le} is written last only in histograms. Assumes that label values
     * contain no commas.
     */
    private static String sortLabels(String series) {
        int brace = series.indexOf('{');
        String[] labels = series.substring(brace + 1, series.length() - 1).split(",", -1);
        Arrays.sort(labels);
        return series.substring(0, brace) + "{" + String.join(",", labels) + "}";
    }
}
