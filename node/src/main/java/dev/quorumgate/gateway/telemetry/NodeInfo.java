package dev.quorumgate.gateway.telemetry;

import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Data of a node that does not change while it runs.
 *
 * @param buildInfo build information
 * @param flags current values by names without dashes
 * @param flagsOfTheOriginal those flags that the Pushgateway has as well
 */
public record NodeInfo(
        BuildInfo buildInfo,
        SortedMap<String, String> flags,
        SortedMap<String, String> flagsOfTheOriginal,
        Instant startedAt) {
    /** Returns the build information with the keys of the Pushgateway. */
    public SortedMap<String, String> build() {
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
