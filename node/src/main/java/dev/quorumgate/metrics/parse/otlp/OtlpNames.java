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

    private static final Map<String, String> UNITS = pairs("""
            d days  h hours  min minutes  s seconds  ms milliseconds  us microseconds  ns nanoseconds
            By bytes  KiBy kibibytes  MiBy mebibytes  GiBy gibibytes  TiBy tebibytes
            kBy kilobytes  KBy kilobytes  MBy megabytes  GBy gigabytes  TBy terabytes
            m meters  V volts  A amperes  J joules  W watts  g grams  Cel celsius  Hz hertz  % percent""");

    private static final Map<String, String> UNITS_AFTER_SLASH =
            pairs("s second  m minute  h hour  d day  w week  mo month  y year");

    private OtlpNames() {}

    private static Map<String, String> pairs(String table) {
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
    static String metric(String name, String unit, String suffix) {
        List<String> parts = partsOf(name);
        if (parts.isEmpty()) {
            return "";
        }
        int slash = unit.indexOf('/');
        String main = word(slash < 0 ? unit : unit.substring(0, slash), UNITS);
        String per = slash < 0 ? "" : word(unit.substring(slash + 1), UNITS_AFTER_SLASH);
        if (!main.isEmpty() && !main.equals("1") && !parts.contains(main)) {
            parts.add(main);
        }
        if (!per.isEmpty()) {
            parts.add("per_" + per);
        }
        if (!suffix.isEmpty()) {
            parts.removeIf(suffix::equals);
            parts.add(suffix);
        }
        String joined = String.join("_", parts);
        return NameRules.isStart(joined.charAt(0), true) ? joined : "_" + joined;
    }

    /**
     * Translates a unit to a metric name suffix. A unit with braces is only an annotation, and yields an empty string.
     */
    private static String word(String unit, Map<String, String> known) {
        return unit.contains("{") || unit.contains("}")
                ? ""
                : String.join("_", partsOf(known.getOrDefault(unit.strip(), unit)));
    }

    private static List<String> partsOf(String name) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= name.length(); i++) {
            if (i == name.length() || name.charAt(i) == '_' || !NameRules.isContinuation(name.charAt(i), true)) {
                if (i > start) {
                    parts.add(name.substring(start, i));
                }
                start = i + 1;
            }
        }
        return parts;
    }

    /** Returns the label name for a data point attribute, or an empty string for an empty key. */
    public static String label(String key) {
        StringBuilder written = new StringBuilder(key.length());
        key.codePoints().forEach(c -> written.append(NameRules.isContinuation(c, false) ? (char) c : '_'));
        String name = written.toString();
        if (!name.isEmpty() && !NameRules.isStart(name.charAt(0), false)) {
            return "key_" + name;
        }
        return name.startsWith("_") && !name.startsWith("__") ? "key" + name : name;
    }

    /** Returns the grouping label name for a resource attribute. */
    public static String resourceLabel(String key) {
        return key.equals(INSTANCE_ID) ? "instance" : label(key);
    }
}
