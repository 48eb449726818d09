package dev.quorumgate.clustertests.harness;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The sample values of a text-format scrape, keyed by the series exactly as the scrape spells it. */
public record Exposition(Map<String, Double> samples) {
    public Exposition {
        samples = Collections.unmodifiableMap(samples);
    }

    /**
     * Parses a scrape. Throws if a series occurs twice, or if a line is neither a comment nor of the form
     * {@code series value}.
     */
    public static Exposition parse(String text) {
        Map<String, Double> samples = new LinkedHashMap<>();
        text.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            int space = line.lastIndexOf(' ');
            if (space < 0 || samples.put(line.substring(0, space), parseValue(line.substring(space + 1))) != null) {
                throw new IllegalArgumentException("not a sample, or a second one of its series: '" + line + "'");
            }
        });
        return new Exposition(samples);
    }

    /** Returns the value of a series, which must be spelled exactly as in the scrape. */
    public double value(String series) {
        Double value = samples.get(series);
        if (value == null) {
            throw new IllegalArgumentException("no series '" + series + "' among " + samples.keySet());
        }
        return value;
    }

    /** Returns the value of a metric that must have exactly one series. */
    public double valueOf(String metric) {
        return samples.entrySet().stream()
                .filter(sample ->
                        sample.getKey().equals(metric) || sample.getKey().startsWith(metric + "{"))
                .map(Map.Entry::getValue)
                .reduce((first, second) -> {
                    throw new IllegalArgumentException(metric + " has several series");
                })
                .orElseThrow(() -> new IllegalArgumentException("no metric '" + metric + "'"));
    }

    public static double parseValue(String text) {
        return switch (text) {
            case "+Inf" -> Double.POSITIVE_INFINITY;
            case "-Inf" -> Double.NEGATIVE_INFINITY;
            default -> Double.parseDouble(text);
        };
    }
}
