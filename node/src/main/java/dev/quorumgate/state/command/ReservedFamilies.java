package dev.quorumgate.state.command;

import static dev.quorumgate.metrics.model.MetricType.COUNTER;
import static dev.quorumgate.metrics.model.MetricType.GAUGE;
import static dev.quorumgate.metrics.model.MetricType.SUMMARY;

import dev.quorumgate.metrics.model.MetricType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The families that the Pushgateway exposes about itself. As in the Pushgateway, a checked push may use their names
 * only with a compatible type. The table is constant instead of being read from the node's registry, because one node's
 * metrics must not determine what is stored.
 *
 * <p>The {@code jvm_*} families are not reserved. The Pushgateway has none, so Java batch jobs push them with their
 * client library's types. If a pushed {@code jvm_*} family conflicts with the node's, the pushed family is exposed.
 */
public final class ReservedFamilies {
    /** The name prefix that pushes must not use, because they could hide the gateway's own metrics. */
    static final String PREFIX = "quorumgate_";

    /** The prefix of the gauges that pings set. */
    public static final String RUN_PREFIX = PREFIX + "last_run_";

    private static final Map<String, MetricType> TYPES = Map.ofEntries(
            Map.entry("pushgateway_build_info", GAUGE),
            Map.entry("pushgateway_http_requests_total", COUNTER),
            Map.entry("pushgateway_http_push_size_bytes", SUMMARY),
            Map.entry("pushgateway_http_push_duration_seconds", SUMMARY),
            Map.entry("process_cpu_seconds_total", COUNTER),
            Map.entry("process_max_fds", GAUGE),
            Map.entry("process_open_fds", GAUGE),
            Map.entry("process_resident_memory_bytes", GAUGE),
            Map.entry("process_start_time_seconds", GAUGE),
            Map.entry("process_virtual_memory_bytes", GAUGE));

    private ReservedFamilies() {}

    /**
     * Returns whether the gateway itself adds the named family to groups. These families are dropped from pushes, so
     * that a copy of a group can be pushed again.
     */
    public static boolean isSetByGateway(String name) {
        return PushTimeGauges.isReservedName(name) || name.startsWith(RUN_PREFIX);
    }

    /** Returns whether a name starts with the reserved prefix, either directly or after underscore escaping. */
    static boolean hasReservedPrefix(String name) {
        int last = PREFIX.length() - 1;
        return name.regionMatches(0, PREFIX, 0, last) && name.length() > last && escapesToUnderscore(name.charAt(last));
    }

    private static boolean escapesToUnderscore(char c) {
        return !((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == ':');
    }

    /** Returns the type of the reserved family with this name, or null if the name is not reserved. */
    public static @Nullable MetricType typeOf(String name) {
        return TYPES.get(name);
    }
}
