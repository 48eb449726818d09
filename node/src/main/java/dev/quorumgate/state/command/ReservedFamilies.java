package dev.quorumgate.state.command;

import static dev.quorumgate.metrics.model.MetricType.COUNTER;
import static dev.quorumgate.metrics.model.MetricType.GAUGE;
import static dev.quorumgate.metrics.model.MetricType.SUMMARY;

import dev.quorumgate.metrics.model.MetricType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Families that the Pushgateway exposes about itself. As there, a checked push can have them only with the same type. This is a
 * constant table and not the registry of the node, because the metrics of one node must not decide what is stored.
 *
 * <p>It does not include the {@code jvm_*} families. The Pushgateway has none, so batch jobs in Java push them with the types of
 * their client library. If such a family contradicts that of the node, the pushed one is exposed.
 */
public final class ReservedFamilies {
    /** The prefix of names that no push can have, because they could hide the metrics of the gateway. */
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

    /** Returns whether the gateway adds this family to groups. A push drops it, so that a copy of a group can be pushed again. */
    public static boolean isSetByGateway(String name) {
        return TimeFamilies.reserves(name) || name.startsWith(RUN_PREFIX);
    }

    /** Returns whether a name begins with the prefix, even if only after escaping with underscores. */
    static boolean isPrefixed(String name) {
        int last = PREFIX.length() - 1;
        return name.regionMatches(0, PREFIX, 0, last) && name.length() > last && isShownAsUnderscore(name.charAt(last));
    }

    private static boolean isShownAsUnderscore(char c) {
        return !((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == ':');
    }

    /** Returns the type of the gateway's own family with this name; null if it has none. */
    public static @Nullable MetricType typeOf(String name) {
        return TYPES.get(name);
    }
}
