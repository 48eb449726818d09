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

/** The samples of a text exposition, as a map from the name and the labels to the value. */
final class Samples {
    private Samples() {}

    /** Returns what a scraper gets. It fails the test if a series is there twice. */
    static Map<String, Double> scraped(StateView view, ScrapeCache cache) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Scrape(view, List.of(), ExpositionFormat.negotiate(""), cache).write(Compression.IDENTITY, text);
        Map<String, Double> samples = new HashMap<>();
        forEach(text, (series, value) -> {
            if (samples.put(series, value) != null) {
                throw new AssertionError("the scrape has " + series + " twice");
            }
        });
        return samples;
    }

    /** Returns the samples of a family. Those to which {@code relabel} gives the same labels are added up. */
    static Map<String, Double> of(MetricFamily family, UnaryOperator<String> relabel) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        GroupTextWriter.write(
                Group.empty(GroupingKey.ofJob("any"), 0)
                        .with(GroupFamilies.of(List.of(new GroupFamily(family, 0, 0, 0)))),
                text);
        Map<String, Double> samples = new HashMap<>();
        forEach(text, (series, value) -> samples.merge(relabel.apply(series), value, Double::sum));
        return samples;
    }

    private static void forEach(ByteArrayOutputStream text, BiConsumer<String, Double> action) {
        text.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    int blank = line.lastIndexOf(' ');
                    action.accept(sorted(line.substring(0, blank)), Double.valueOf(line.substring(blank + 1)));
                });
    }

    /** The label {@code le} comes last only in a histogram. The values in these tests have no commas. */
    private static String sorted(String series) {
        int brace = series.indexOf('{');
        String[] labels = series.substring(brace + 1, series.length() - 1).split(",", -1);
        Arrays.sort(labels);
        return series.substring(0, brace) + "{" + String.join(",", labels) + "}";
    }
}
