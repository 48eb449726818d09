package dev.quorumgate.gateway.telemetry;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Properties;

/**
 * The version and source revision of this build, and the platform on which it runs.
 *
 * @param version the Quorumgate version
 * @param branch the Git branch, or {@code unknown}
 * @param revision the Git commit, or {@code unknown}
 */
public record BuildInfo(String version, String branch, String revision) {
    /**
     * The placeholder for missing build information. The build user and time are never recorded, so that builds are
     * reproducible.
     */
    public static final String UNKNOWN = "unknown";

    /** Creates build information with an unknown branch and revision. */
    public BuildInfo(String version) {
        this(version, UNKNOWN, UNKNOWN);
    }

    /** Loads the build information from the properties file in the JAR. */
    public static BuildInfo load() {
        try (InputStream in = BuildInfo.class.getResourceAsStream("/quorumgate-build.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            return new BuildInfo(
                    properties.getProperty("version", UNKNOWN),
                    properties.getProperty("branch", UNKNOWN),
                    properties.getProperty("revision", UNKNOWN));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the build information", e);
        }
    }

    /** Returns the output of {@code --version}, in the format of the Pushgateway. */
    public String formatVersionOutput() {
        return """
                quorumgate, version %s (branch: %s, revision: %s)
                  build user:       %s
                  build date:       %s
                  java version:     %s
                  platform:         %s/%s
                  tags:             %s
                """.formatted(
                version, branch, revision, UNKNOWN, UNKNOWN, javaVersion(), operatingSystem(), architecture(), UNKNOWN);
    }

    /** Returns the Java version, such as {@code java17.0.15}. */
    public String javaVersion() {
        return "java"
                + Runtime.version().version().stream()
                        .map(String::valueOf)
                        .reduce((a, b) -> a + "." + b)
                        .orElse("");
    }

    /**
     * Returns Go's name for the operating system, such as {@code linux}, because existing queries rely on that name.
     */
    public String operatingSystem() {
        return System.getProperty("os.name").toLowerCase(Locale.ROOT).replace(" ", "");
    }

    /** Returns Go's name for the CPU architecture, such as {@code amd64} or {@code arm64}. */
    public String architecture() {
        String name = System.getProperty("os.arch");
        return name.equals("aarch64") ? "arm64" : name;
    }
}
