package dev.quorumgate.gateway.telemetry;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Properties;

/**
 * The origin of this program, and its platform.
 *
 * @param version version of Quorumgate
 * @param branch branch of the build, or {@code unknown}
 * @param revision commit of the build, or {@code unknown}
 */
public record BuildInfo(String version, String branch, String revision) {
    /** The value for the user and the time of the build. They are not recorded, so that two builds of a commit are equal. */
    public static final String UNKNOWN = "unknown";

    /** Creates build information with a version and nothing else. */
    public BuildInfo(String version) {
        this(version, UNKNOWN, UNKNOWN);
    }

    /** Reads the file that the build has written to the JAR. */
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
    public String text() {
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

    /** Returns the operating system by its name in Go, such as {@code linux}, because existing queries use it. */
    public String operatingSystem() {
        return System.getProperty("os.name").toLowerCase(Locale.ROOT).replace(" ", "");
    }

    /** Returns the architecture by its name in Go, such as {@code amd64} or {@code arm64}. */
    public String architecture() {
        String name = System.getProperty("os.arch");
        return name.equals("aarch64") ? "arm64" : name;
    }
}
