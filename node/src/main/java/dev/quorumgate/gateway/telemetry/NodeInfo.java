package dev.quorumgate.gateway.telemetry;

import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Information about a node that does not change while it runs.
 *
 * @param flags the effective flag values, by flag name without the leading dashes
 * @param pushgatewayFlags the subset of the flags that the Pushgateway also has
 */
public record NodeInfo(
        BuildInfo buildInfo,
        SortedMap<String, String> flags,
        SortedMap<String, String> pushgatewayFlags,
        Instant startedAt) {
    /** Returns the build information under the keys that the Pushgateway uses. */
    public SortedMap<String, String> pushgatewayBuildInfo() {
        SortedMap<String, String> build = new TreeMap<>();
        build.put("branch", buildInfo.branch());
        build.put("buildDate", "");
        build.put("buildUser", "");
        build.put("goVersion", buildInfo.javaVersion());
        build.put("revision", buildInfo.revision());
        build.put("version", buildInfo.version());
        return build;
    }
}
