package dev.quorumgate.admin.service;

import java.lang.management.ManagementFactory;

/**
 * The version and launch settings of a node's JVM.
 *
 * @param profile the name of the JVM options profile, or empty if the launcher did not start the JVM
 * @param cacheFile the path of the AOT cache, or empty if none was specified
 * @param usesCache true if an AOT cache was specified and the JVM accepted it
 */
public record JavaRuntime(String version, String profile, String cacheFile, boolean usesCache) {
    private static final String CACHE_OPTION = "-XX:AOTCache=";

    public static JavaRuntime ofThisProcess() {
        String cacheFile = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith(CACHE_OPTION))
                .map(option -> option.substring(CACHE_OPTION.length()))
                .reduce("", (earlier, later) -> later);
        // A JVM that rejects its AOT cache does not fall back to the default CDS archive, so it reports no class
        // sharing.
        return new JavaRuntime(
                System.getProperty("java.version", ""),
                System.getProperty("quorumgate.profile", ""),
                cacheFile,
                !cacheFile.isEmpty() && System.getProperty("java.vm.info", "").contains("sharing"));
    }
}
