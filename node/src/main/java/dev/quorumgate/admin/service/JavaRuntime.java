package dev.quorumgate.admin.service;

import java.lang.management.ManagementFactory;

/**
 * The JVM of a node, as the launcher has started it.
 *
 * @param profile the name of its options; empty if the launcher has not started it
 * @param cacheFile the trained cache that it was given; empty if there is none
 * @param usesCache false if it has no such cache, or has rejected it
 */
public record JavaRuntime(String version, String profile, String cacheFile, boolean usesCache) {
    private static final String CACHE_OPTION = "-XX:AOTCache=";

    public static JavaRuntime ofThisProcess() {
        String cacheFile = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith(CACHE_OPTION))
                .map(option -> option.substring(CACHE_OPTION.length()))
                .reduce("", (earlier, later) -> later);
        // A JVM that rejects its cache does not fall back to the archive of its own classes, so it shares nothing.
        return new JavaRuntime(
                System.getProperty("java.version", ""),
                System.getProperty("quorumgate.profile", ""),
                cacheFile,
                !cacheFile.isEmpty() && System.getProperty("java.vm.info", "").contains("sharing"));
    }
}
