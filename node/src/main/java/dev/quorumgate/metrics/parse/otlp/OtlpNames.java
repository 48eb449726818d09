package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.format.NameRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Translates OpenTelemetry metric and attribute names as Prometheus does by default, so that dashboards work with
 * either receiver.
 */
public final class OtlpNames {
    /** The resource attribute that becomes the {@code instance} label. */
    static final String INSTANCE_ID = "service.instance.id";

    private static final Map<String, String> UNITS = parseUnitTable("""
            d days  h hours  min minutes  s seconds  ms milliseconds  us microseconds  ns nanoseconds
            By bytes  KiBy kibibytes  MiBy mebibytes  GiBy gibibytes  TiBy tebibytes
            kBy kilobytes  KBy kilobytes  MBy megabytes  GBy gigabytes  TBy terabytes
            m meters  V volts  A amperes  J joules  W watts  g grams  Cel celsius  Hz hertz  % percent""");

    private static final Map<String, String> UNITS_AFTER_SLASH =
            parseUnitTable("s second  m minute  h hour  d day  w week  mo month  y year");

    private OtlpNames() {}

    private static Map<String, String> parseUnitTable(String table) {
        String[] words = table.split("\\s+", -1);
        return IntStream.range(0, words.length / 2)
                .boxed()
                .collect(Collectors.toUnmodifiableMap(i -> words[2 * i], i -> words[2 * i + 1]));
    }

    /**
     * Returns the Prometheus name of a metric, or an empty string if the OTLP name has no letter or digit.
     *
     * @param suffix {@code total}, {@code ratio}, or empty for no suffix
     */
    static String toMetricName(String name, String unit, String suffix) {
        List<String> words = splitIntoWords(name);
        if (words.isEmpty()) {
            return "";
        }
        int slash = unit.indexOf('/');
        String mainUnit = translateUnit(slash < 0 ? unit : unit.substring(0, slash), UNITS);
        String perUnit = slash < 0 ? "" : translateUnit(unit.substring(slash + 1), UNITS_AFTER_SLASH);
        if (!mainUnit.isEmpty() && !mainUnit.equals("1") && !words.contains(mainUnit)) {
            words.add(mainUnit);
        }
        if (!perUnit.isEmpty()) {
            words.add("per_" + perUnit);
        }
        if (!suffix.isEmpty()) {
            words.removeIf(suffix::equals);
            words.add(suffix);
        }
        String joined = String.join("_", words);
        return NameRules.isLegacyNameStart(joined.charAt(0), true) ? joined : "_" + joined;
    }

    /**
     * Translates a unit to a metric name suffix. A unit with braces is only an annotation, and yields an empty string.
     */
    private static String translateUnit(String unit, Map<String, String> unitNames) {
        return unit.contains("{") || unit.contains("}")
                ? ""
                : String.join("_", splitIntoWords(unitNames.getOrDefault(unit.strip(), unit)));
    }

    private static List<String> splitIntoWords(String name) {
        List<String> words = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= name.length(); i++) {
            if (i == name.length() || name.charAt(i) == '_' || !NameRules.isLegacyNamePart(name.charAt(i), true)) {
                if (i > start) {
                    words.add(name.substring(start, i));
                }
                start = i + 1;
            }
        }
        return words;
    }

    /** Returns the label name for a data point attribute, or an empty string for an empty key. */
    public static String toLabelName(String key) {
        StringBuilder sanitized = new StringBuilder(key.length());
        key.codePoints().forEach(c -> sanitized.append(NameRules.isLegacyNamePart(c, false) ? (char) c : '_'));
        String name = sanitized.toString();
        if (!name.isEmpty() && !NameRules.isLegacyNameStart(name.charAt(0), false)) {
            return "key_" + name;
        }
        return name.startsWith("_") && !name.startsWith("__") ? "key" + name : name;
    }

    /** Returns the grouping label name for a resource attribute. */
    public static String toResourceLabelName(String key) {
        return key.equals(INSTANCE_ID) ? "instance" : toLabelName(key);
    }
}
